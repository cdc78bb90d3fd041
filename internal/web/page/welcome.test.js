// Tests the first page: each of its endings, what it offers, and what it shows while it loads.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { after, afterEach, test } from "node:test";
import { checkAccessibility, drive, launch, phone, setting, useByKeyboard } from "./harness.js";

/** @typedef {import("playwright-core").Locator} Locator */

const { browser, base, host, stop } = await launch();
/** @type {string[]} */
const errors = [];

afterEach(async () => {
  host.alter = undefined;
  await Promise.all(browser.contexts().map((context) => context.close()));
  assert.deepEqual(errors.splice(0), []);
});
after(stop);

/** @param {import("playwright-core").BrowserContextOptions} options */
async function visit(options = {}) {
  const page = await browser.newPage(options);
  const tab = { page, ...drive(page) };
  page.on("pageerror", (error) => errors.push(error.message));
  await page.goto(base, { waitUntil: "domcontentloaded" });
  return { ...tab, choice: (/** @type {string} */ name) => page.locator("#welcome-buttons").getByText(name) };
}

/**
 * Saves the run, and compares the panel's account with that of WHY in the native program.
 * @param {Awaited<ReturnType<typeof visit>>} tab
 */
async function compareWithWhy({ page, shows }) {
  const shown = {
    summary: await page.locator("#summary").innerText(),
    steps: await page.locator("#causes li").allInnerTexts(),
    rule: await page.locator("#rule").innerText(),
  };
  await page.locator("#terminal textarea").focus();
  await page.keyboard.type(":");
  await shows("enter run");
  const download = page.waitForEvent("download");
  await page.keyboard.type("SAVE run.kv\n");
  const input = `SOURCE ${JSON.stringify(await (await download).path())}\nWHY T1\n`;
  const lines = execFileSync(setting("CONCLAVE_TEST_BINARY"), ["--json"], { input, encoding: "utf8" }).trim().split("\n");
  const { summary, steps, rule } = lines.map((line) => JSON.parse(line)).findLast((result) => result.summary);
  assert.deepEqual(shown, { summary, steps, rule });
}

/** Fails unless the panel shows the account's first sentence, and the end of its last step below that. */
async function checkAccountIsInView(/** @type {import("playwright-core").Page} */ page) {
  const boxOf = (/** @type {string} */ selector) => page.locator(selector).evaluate((e) => e.getBoundingClientRect().toJSON());
  const [panel, summary, step] = await Promise.all(["#reading", "#summary", "#causes li:last-child"].map(boxOf));
  const edges = [panel.top - 1, summary.top, summary.bottom, step.bottom, panel.bottom];
  assert.deepEqual(edges, [...edges].sort((a, b) => a - b));
}

// The tests' host compresses nothing, so no host sends more.
test("a first visit transfers at most 11 MB", async (t) => {
  let bytes = 0;
  host.alter = (_, { body }) => (bytes += Buffer.byteLength(body ?? ""));
  const { page, press, says } = await visit();
  await press("Lose a vote");
  await says("Bob still has 10 coins");
  await page.waitForLoadState("load");
  t.diagnostic(`${bytes} bytes`);
  assert.ok(bytes <= 11e6, `${bytes} bytes`);
});

// Joe's node is first, because its button takes the place of "Try another ending". A tap on each in quick
// succession is a double tap, whose second half the page ignores.
const endings = [
  { fault: "Crash Joe's node", recovery: "Restart Joe's node", outcome: "committed" },
  { fault: "Crash the coordinator", recovery: "Restart the coordinator", outcome: "aborted" },
  { fault: "Lose a vote", outcome: "aborted" },
  { fault: "Let it commit", outcome: "committed" },
];

/** @type {{ by: string, options: import("playwright-core").BrowserContextOptions, use: (target: Locator) => Promise<void> }[]} */
const visitors = [
  { by: "touch", options: { ...phone, colorScheme: "dark" }, use: (target) => target.tap() },
  { by: "keyboard", options: { colorScheme: "light", reducedMotion: "reduce" }, use: useByKeyboard },
];
for (const { by, options, use } of visitors) {
  test(`each offer is taken by ${by}, and its account is that of WHY`, async () => {
    const tab = await visit(options);
    const { page, choice } = tab;
    for (const { fault, recovery, outcome } of endings) {
      await use(choice(fault));
      if (recovery) {
        await choice(recovery).waitFor();
        await compareWithWhy(tab);
        await use(choice(recovery));
        await choice(recovery).waitFor({ state: "detached" });
      }
      await choice("Take the lesson").waitFor();
      assert.equal(await page.locator("#account").getAttribute("class"), outcome);
      if (by === "touch") await checkAccountIsInView(page);
      await compareWithWhy(tab);
      if (fault === "Lose a vote") await checkAccessibility(page);
      await use(choice(fault === "Let it commit" ? "Take the lesson" : "Try another"));
    }
    await tab.says(/Lesson \d+ ·/);
  });
}

test("a short phone shows the first question, offers a keyboard, and keeps the first sentence of an account", async () => {
  const { page, choice, shows, press, dashboard } = await visit({ ...phone, viewport: { width: 375, height: 553 }, reducedMotion: "reduce" });
  /** Fails unless all of an element is inside the panel's text. */
  async function checkIsInView(/** @type {string} */ selector) {
    const [panel, box] = await Promise.all(["#reading", selector].map((s) => page.locator(s).evaluate((e) => e.getBoundingClientRect().toJSON())));
    assert.ok(box.top >= panel.top - 1 && box.bottom <= panel.bottom + 1, `${selector} is hidden`);
  }
  await choice("Lose a vote").waitFor();
  await checkIsInView("#caption p:last-child");
  await page.getByRole("button", { name: "Keyboard" }).tap();
  assert.equal(await page.locator("#terminal textarea:focus").getAttribute("inputmode"), "text");
  await page.keyboard.type("STATUS T1\n");
  await shows(/STATUS T1 +→/);

  await page.getByRole("link", { name: "Try it yourself" }).tap();
  await page.locator("#session").waitFor();
  await dashboard();
  await page.tap("#example");
  await press("Crash n1");
  await page.getByRole("button", { name: "Restart n1" }).waitFor();
  await checkIsInView("#summary");
  await checkIsInView("#offers");
});

test("typed statements act on the transfer, and leave the stored work alone", async () => {
  const { page, choice, shows, enter, notifies, press, dashboard } = await visit({ reducedMotion: "reduce" });
  await page.getByRole("link", { name: "Try it yourself" }).click();
  await page.locator("#session").waitFor();
  await dashboard();
  await enter("PUT own 41999", "committed @2");
  await enter("BEGIN; INCR own", "42000");
  await page.waitForFunction(() => JSON.stringify(localStorage).includes("INCR own"));
  await press("Go back into the commit"); // this must not shorten the stored work either
  await shows("undoes 2 later statements");
  await page.click("#home");
  await choice("Crash the coordinator").click();
  assert.match(await choice("Take the lesson").getAttribute("href") ?? "", /in-doubt$/);
  await page.keyboard.press("Tab");
  assert.equal(await page.locator("#terminal :focus").count(), 0);
  await page.keyboard.press("Shift+Tab");
  await enter("STATUS T1", /STATUS T1 +→/);
  await notifies("not stored");
  await enter("RECOVER n1", "T1 aborted");
  await enter("GET bob", "→ 10");
  await page.getByRole("link", { name: "Continue your session" }).click();
  await shows("42000");
});

test("a commit that is left in its pause is restored as committed, without its steps", async () => {
  const { page, choice, press, shows, enter, screen, dashboard } = await visit();
  await page.getByRole("link", { name: "Try it yourself" }).click();
  await page.locator("#session").waitFor();
  await dashboard();
  await page.click("#example");
  await page.getByRole("button", { name: "Resume" }).waitFor();
  await page.click("#home");
  await choice("Lose a vote").waitFor();
  await page.goto(base + "#run=");
  await shows("committed");
  await enter("INCR zoe 41997", "42000");
  assert.doesNotMatch((await screen().allTextContents()).join("\n"), /STEP|AUTO/);
  await press("Watch on the dashboard");
  await page.locator("#summary", { hasText: "committed" }).waitFor();
});

test("the released link to the coordinator's crash plays", async () => {
  const { page, shows, says } = await visit();
  await page.goto(base + "#run=dash+coordinator-crash.kv+--play");
  await shows("playing");
  await page.keyboard.type("+++++");
  await says("Both nodes have committed");
});

test("while the program loads, the page has a still, a preview, and the way to the manual", async () => {
  host.alter = (name) => name.startsWith("conclave.") && new Promise(() => {});
  const { page } = await visit();
  const fetched = async (/** @type {string | null | undefined} */ url) => {
    const response = await page.request.get(new URL(url ?? "", base).href);
    assert.ok(url && response.ok(), `${url}`);
    return response.text();
  };
  await page.getByText("Loading conclave").waitFor();
  const still = await page.locator("#loading").evaluate((e) => getComputedStyle(e).backgroundImage);
  assert.match(await fetched(still.split('"')[1]), /PREPARE/);
  assert.match(await fetched(await page.getAttribute("[property='og:image']", "content")), /^.PNG/);
  assert.match(await fetched(await page.getAttribute("[rel=icon]", "href")), /^<svg/);
  assert.match(await page.getAttribute("[name=description]", "content") ?? "", /two-phase commit/);

  assert.equal(await page.getByText("Get the program").count(), 0); // the site is built without --program
  await page.getByRole("link", { name: "Manual" }).click();
  await page.waitForURL(/manual/);
  await page.setViewportSize(phone.viewport); // tables and examples then scroll
  // The manual is long, so this checks only the rules that depend on how manual.js renders it.
  await checkAccessibility(page, ["empty-table-header", "landmark-one-main", "scrollable-region-focusable"]);
  const deadLinks = await page.locator("article a[href^='#']").evaluateAll((links) =>
    links.map((link) => link.getAttribute("href") ?? "").filter((hash) => !document.getElementById(hash.slice(1))));
  assert.deepEqual(deadLinks, []);
  assert.equal(await page.locator("p:has-text('while Carol waits:') + p svg").count(), 1);
  assert.ok(await page.locator("article img").evaluate((e) => e instanceof HTMLImageElement && e.naturalWidth > 0));
});
