// Tests the panel with each kind of input and screen, and with axe-core.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, afterEach, test } from "node:test";
import { checkAccessibility, drive, launch, packed, phone, setting, useByKeyboard } from "./harness.js";

/** @typedef {import("playwright-core").Locator} Locator */

const { browser, base, stop } = await launch();
const scratch = mkdtempSync(join(tmpdir(), "panel-test"));
const question = "#run=dash+in-doubt+--step+6";
const writeSkew = "#run=exercise+write-skew+--start";
/** @type {string[]} */
const errors = [];

afterEach(async () => {
  await Promise.all(browser.contexts().map((context) => context.close()));
  assert.deepEqual(errors.splice(0), []);
});
after(() => stop().finally(() => rmSync(scratch, { recursive: true })));

/**
 * @param {string} fragment
 * @param {import("playwright-core").BrowserContextOptions} options
 */
async function visit(fragment, options = {}) {
  const page = await browser.newPage(options);
  const tab = { page, ...drive(page) };
  page.on("pageerror", (error) => errors.push(error.message));
  await page.goto(base + fragment);
  return tab;
}

/**
 * Plays the first lesson to its end, with the first choice of each question, and goes to the next lesson.
 * @type {(tab: Awaited<ReturnType<typeof visit>>, use: (target: Locator) => Promise<void>) => Promise<void>}
 */
async function completeLesson({ page, says }, use) {
  await says("Lesson 1 ·");
  const verdicts = [];
  const { value, max } = await page.locator("#steps").evaluate((/** @type {HTMLProgressElement} */ e) => ({ value: e.value, max: e.max }));
  for (let step = value + 1; step <= max; step++) {
    await use(page.locator("#next"));
    await says(`Step ${step} of`);
    if (await page.locator("#question").isHidden()) continue;
    await use(page.locator("#choices button").first());
    verdicts.push(await page.locator("#feedback", { hasText: /Right|Wrong/ }).innerText());
  }
  await says(`Your score: ${verdicts.filter((v) => v.startsWith("Right")).length} of ${verdicts.length} right.`);
  await use(page.getByRole("link", { name: "Next lesson" }));
  await says("Lesson 3 ·");
  await use(page.locator("#contents"));
  await page.getByRole("link", { name: /hello ✓/ }).waitFor();
}

test("a lesson and an exercise are completed with the keyboard alone", async () => {
  const tab = await visit("");
  const { page, says, shows, enter, dashboard } = tab;
  await dashboard();
  await useByKeyboard(page.getByRole("link", { name: "Begin the course" }));
  await completeLesson(tab, useByKeyboard);
  await useByKeyboard(page.getByRole("link", { name: "Cause write skew" }));
  await says("Points: 0 of 10");
  await enter("alice: BEGIN; SCAN; bob: BEGIN; SCAN; PUT bob off; COMMIT", "committed");
  assert.ok(await page.getByText("must both be off").isHidden());
  await useByKeyboard(page.locator("#criteria summary").first());
  await says("must both be off");
  await useByKeyboard(page.getByRole("button", { name: "Watch on the dashboard" }));
  await dashboard();
  await page.keyboard.type(":alice: PUT alice off; COMMIT\n");
  await says("Points: 10 of 10");
  await useByKeyboard(page.getByRole("button", { name: "Back to the prompt" }));
  await shows("DASHBOARD");
  await enter("SCORE", /10\s+10\s+total/);
  const download = page.waitForEvent("download");
  await useByKeyboard(page.getByRole("button", { name: "Download the submission" }));
  const file = join(scratch, (await download).suggestedFilename());
  await (await download).saveAs(file);
  const report = execFileSync(setting("CONCLAVE_TEST_BINARY"), ["grade", "--rubric", "write-skew", file], { encoding: "utf8" });
  assert.match(report, /\b10\/10\b/);
  await useByKeyboard(page.getByRole("link", { name: "isolation" }));
  await says("Lesson 14");
});

test("a lesson is completed with the mouse alone, on the dashboard and at the prompt", async () => {
  for (const command of ["dash", "lesson"]) await completeLesson(await visit(`#run=${command}+1`), (target) => target.click());
});

test("a lesson is completed by touch", async () => {
  const tab = await visit("", phone);
  await tab.page.getByRole("link", { name: "Begin the course" }).tap();
  await completeLesson(tab, async (target) => {
    // "Next lesson" takes the place of "Next". A quick second tap there is a double tap, which the page ignores.
    if (await target.getAttribute("id") === "onward") await tab.page.locator("#title").tap();
    await target.tap();
  });
});

test("a click or a tap crashes a node and drops a message", async () => {
  for (const hasTouch of [false, true]) {
    const { page, screen, shows, dashboard } = await visit("#run=dash", hasTouch ? phone : {});
    const use = (/** @type {Locator} */ target) => (hasTouch ? target.tap() : target.click());
    /** The rows take no events, so this points at the place of a text. */
    async function pointAt(/** @type {RegExp} */ text) {
      let box;
      while (!box) box = await screen().locator("span").filter({ hasText: text }).first().boundingBox();
      const [x, y] = [box.x + box.width / 2, box.y + box.height / 2];
      await (hasTouch ? page.touchscreen.tap(x, y) : page.mouse.click(x, y));
    }
    await dashboard();
    await use(page.locator("#example"));
    await page.getByRole("button", { name: "Resume" }).waitFor();
    await pointAt(/^\s*n2\s*$/);
    await use(page.getByRole("button", { name: "Crash n2" }));
    await shows("DOWN");

    const script = "BEGIN ON n3; MSET a 1 k 2; AUTO OFF; COMMIT; STEP\n";
    await page.goto(`${base}#run=dash+a.kv+--step+1&file=a.kv:${packed("# steps: paragraphs\n" + script)}`);
    await shows("finished");
    await pointAt(/PREPARE k/);
    await use(page.getByRole("button", { name: /^Lose .PREPARE.* from n3 to n\d$/ }));
    await page.locator("#results", { hasText: "ran DROP" }).waitFor({ state: "attached" });
  }
});

test("a caption is shown once, and a reload keeps the step and the answers", async () => {
  const { page, says, shows, press, screen } = await visit("#run=");
  for (const command of ["lesson+in-doubt", "dash+in-doubt+--step+1"]) {
    await page.goto(`${base}#run=${command}`);
    for (const step of [1, 2]) {
      await says(`Step ${step} of`);
      await press("Next");
    }
    await press("aborted");
    await says("Wrong. The answer is: outcome unknown.");
    await page.reload();
    await says("Wrong. The answer is: outcome unknown.");
    await says("What answer will Alice get?");
    await shows("decision.logged");
    assert.doesNotMatch((await screen().allTextContents()).join("\n"), /will Alice get|outcome unknown/);
    assert.match(await page.locator("#nodes").textContent() ?? "", /n1 is up.*bob is 10/);
  }
  await press("Next");
  await says("Step 4 of");
  await page.getByText("Results and nodes as text").click();
  const spoken = await page.locator("main").ariaSnapshot();
  for (const text of [/alice ran COMMIT: outcome unknown/, /n1 is up.*in doubt.*bob is 10/i, /n3 is down/]) assert.match(spoken, text);
  assert.doesNotMatch(spoken, /[─│═║]|\. \./);
});

test("a stored place in a lesson opens", async () => {
  const places = JSON.parse(readFileSync("testdata/places-1.json", "utf8"));
  for (const [key, place] of Object.entries(places)) {
    const page = await browser.newPage();
    await page.addInitScript((stored) => Object.assign(sessionStorage, stored), { [key]: place });
    const { says } = drive(page);
    await page.goto(`${base}#${key.slice(key.indexOf("run="))}`);
    await says("Wrong. The answer is: 1.");
  }
});

test("after a fault, a verdict says which run it is about, and a button undoes the fault", async () => {
  const { page, says, press } = await visit("#run=dash+in-doubt+--step+2");
  await says("Step 2 of");
  await page.keyboard.type(":KILL n3\n");
  await page.getByRole("button", { name: "Undo my changes" }).waitFor();
  await press("Next");
  await press("aborted");
  await says("Without your change, the answer is: outcome unknown.");
  await press("Undo my changes");
  await page.locator("#nodes", { hasText: "n3 is up" }).waitFor({ state: "attached" });
});

test("after a fault in a lesson the caption is the account, and a suggested statement runs", async () => {
  const script = "# steps: paragraphs\nSAY It will commit.\nBEGIN; PUT a 1; PUT z 1\n\nSAY It has committed.\nCOMMIT\n" +
    "SAY Try next:\nSAY   SELECT 6 * 7000;  # a product\n";
  for (const command of ["dash", "lesson"]) {
    const { page, says, shows, press } = await visit(`#run=${command}+a.kv+--step+1&file=a.kv:${packed(script)}`);
    await says("It will commit.");
    await page.keyboard.type(`${command === "dash" ? ":" : ""}KILL n3\n`);
    await page.locator("#nodes", { hasText: "n3 is down" }).waitFor({ state: "attached" });
    await press("Next");
    await page.locator("#summary", { hasText: /aborted.*n3/ }).waitFor();
    assert.ok(await page.getByText("It has committed.").isHidden(), command);
    await press("SELECT 6");
    await shows("42000");
  }
});

test("a missing rule is announced, and a long first sentence of WHY stays in view without covering its steps", async () => {
  const script = "SET without forced-prepare; BEGIN ON n1; PUT joe 1; PUT zoe 2; KILL n2 AT vote.sent; COMMIT; RECOVER n2\n";
  for (const options of [{ ...phone, viewport: { width: 320, height: 568 } }, { viewport: { width: 1280, height: 800 } }]) {
    const { page, dashboard } = await visit("", { ...options, reducedMotion: "reduce" });
    await page.getByRole("link", { name: "Try it yourself" }).click();
    await page.locator("#session").waitFor();
    await dashboard();
    await page.locator("#terminal textarea").focus();
    await page.keyboard.type(script);
    await page.locator("#summary", { hasText: "left out" }).waitFor();
    await page.locator("#rule", { hasText: "forces PREPARED" }).waitFor();
    await page.keyboard.type("GET joe\n");
    await page.locator("#announcement", { hasText: /GET joe.*The rule forced-prepare is left out\.$/ }).waitFor({ state: "attached" });
    const boxOf = (/** @type {string} */ selector) => page.locator(selector).evaluate((e) => e.getBoundingClientRect().toJSON());
    const panel = await boxOf("#reading");
    assert.ok((await boxOf("#summary")).top >= panel.top - 1, "the panel has scrolled past the first sentence");
    await page.locator("#reading").evaluate((e) => (e.scrollTop = e.scrollHeight));
    assert.ok(panel.bottom - (await boxOf("#summary")).bottom >= 70, "the first sentence covers the steps");
  }
});

test("keys work after a click on the panel, and a double click on Next skips no question", async () => {
  const { page, says } = await visit("#run=dash+in-doubt+--step+1");
  await says("Step 1 of");
  await page.dblclick("#caption p");
  await page.keyboard.press("Space");
  await says("Step 2 of");
  await page.dblclick("#next");
  await says("What answer will Alice get?");
  await page.click("#title");
  await page.keyboard.press("ArrowDown");
  await page.locator("#choices .picked").waitFor();
  await says("Step 3 of");
  await page.click("#skip");
  await says("Step 4 of");
});

test("AltGr types its character after a click on the panel, and a diagram is announced as sentences", async () => {
  const { page, says, shows } = await visit("#run=dash+in-doubt+--step+1");
  await says("Step 1 of");
  await page.keyboard.type(":PUT mail");
  await shows("PUT mail");
  // These are the events of AltGr and Q on a German keyboard: on Windows, and on Linux.
  const devTools = await page.context().newCDPSession(page);
  const ctrlAndAlt = 3;
  for (const modifiers of [ctrlAndAlt, 0]) {
    await page.click("#title");
    const key = { key: "@", code: "KeyQ", windowsVirtualKeyCode: 81, modifiers };
    await devTools.send("Input.dispatchKeyEvent", { type: "rawKeyDown", ...key });
    await devTools.send("Input.dispatchKeyEvent", { type: "char", text: "@", ...key });
    await devTools.send("Input.dispatchKeyEvent", { type: "keyUp", ...key });
  }
  await shows("PUT mail@@");
  await page.keyboard.type(" 1; DIAGRAM\n");
  await page.locator("#announcement", { hasText: "client to n" }).waitFor({ state: "attached" });
});

test("a result stays in view at 200 % zoom, and so does the task above a phone's keyboard", async () => {
  const zoomed = await visit(writeSkew, { viewport: { width: 640, height: 300 } });
  await zoomed.shows("kv>");
  await zoomed.enter("SCAN; SCAN; SCAN; SCAN; SELECT 6 * 7000;", "42000");
  await zoomed.page.waitForFunction(() => {
    const result = [...document.querySelectorAll(".xterm-rows > div")].findLast((row) => row.textContent?.includes("42000"));
    return result && result.getBoundingClientRect().bottom <= innerHeight;
  });

  const { page, says } = await visit(writeSkew, phone);
  await says("Points: 0 of 10");
  await page.tap("#keyboard");
  await page.setViewportSize({ width: 360, height: 360 });
  const [task, points] = [await page.locator("#task").boundingBox(), await page.locator("#points").boundingBox()];
  assert.ok(task && points && points.y - task.y >= 120, JSON.stringify({ task, points }));
});

test("at 1366x768 the menu shows the core course and every exercise", async () => {
  const { page } = await visit("#run=", { viewport: { width: 1366, height: 640 } }); // the browser takes the rest
  await page.click("#contents");
  const menu = await page.getByRole("dialog").boundingBox();
  for (const heading of ["Core", "Exercises"]) {
    const group = await page.locator("#entries section", { has: page.getByRole("heading", { name: heading }) }).boundingBox();
    assert.ok(menu && group && group.y + group.height <= menu.y + menu.height, heading);
  }
});

test("a worksheet keeps its columns, its items and the case of its keys", async () => {
  const tables = ["  T1      T2\n  r(x)\n          r(x)", "T1    T2\nr(x)\n      w(x)\ncommit", "| T1 | T2 |\n| | r(x) |", "T1\tT2\n\tr(x)"];
  const text = `Sheet\n\n${tables.join("\n\n")}\na) Run it,\n   and commit.\n(b) Why?\n10. Stop.\n\nYour task\n1. Crash n1\n2. Recover it`.replace(/^/gm, "# ");
  const rubric = `${text}\nCLUSTER SITES x=1 | X=1\n# submission\n# task (1 point): x is 2\nGET x => 2\n`;
  const { page, says, enter } = await visit(`#run=exercise+a.kv+--start&file=a.kv:${packed(rubric)}`, { viewport: { width: 1200, height: 500 } });
  await says("Points: 0 of 1");
  assert.deepEqual(await page.locator("#task pre").allTextContents(), tables);
  assert.deepEqual((await page.locator("#task p").allInnerTexts()).slice(0, 6),
    ["a) Run it, and commit.", "(b) Why?", "10. Stop.", "Your task", "1. Crash n1", "2. Recover it"]);
  assert.equal(await page.locator("#criteria span").innerText(), "x is 2");
  await page.locator(".task-continues").waitFor();
  await page.click("#criteria summary"); // the terminal keeps the focus
  await enter("PUT x 2", "committed");
  await says("Points: 1 of 1");
});

test("a link's files keep the rules of its format, also after a reload and in a copied link", async () => {
  // Up to format 6, the service skips the change.
  const rubric = packed("CREATE TABLE t (id TEXT PRIMARY KEY, n INT) LAYOUT COLUMNS;\nINSERT INTO t VALUES ('a', 4001);\n" +
    "WHEN s PREFIX o/ DO INCR t/a/n {value}\na: BEGIN; CREATE INDEX i ON t (n);\nb: PUT o/1 30\na: ROLLBACK\nADVANCE 10s\n" +
    "# submission\n# task (1 point): skipped\nGET t/a/n => 4002\n");
  for (const { field, sum, points } of [{ field: "", sum: "4002", points: 1 }, { field: "&format=7", sum: "4032", points: 0 }]) {
    const { page, says, shows, enter, notifies } = await visit(`#run=exercise+a.kv+--start${field}&file=a.kv:${rubric}`);
    await shows("kv>");
    await enter("INCR t/a/n 1", sum);
    await says(`Points: ${points} of 1`);
    await page.reload();
    await notifies("restored");
    await shows(sum);
    await page.click("#copy");
    await notifies("link to this session");
    const copied = await page.inputValue("#link");
    assert.equal(copied.includes("&format=7&"), field !== "");
    const other = await visit(new URL(copied).hash);
    await other.shows(sum);
    await other.says(`Points: ${points} of 1`);
  }
  const { notifies } = await visit(`#run=dash+a.kv&format=99&file=a.kv:${packed("GET a")}`);
  await notifies("needs a newer version of this site");
});

test("the text of a linked lesson or rubric stays text", async () => {
  const tag = "<img src=x>";
  const lesson = `# Lesson 1: ${tag}\nSAY ${tag}\nASK CHOICES "${tag}" | b ANSWER b\nASK "How many?" ANSWER 7\n`;
  const { page, says, press } = await visit(`#run=dash+a.kv+--step+1&file=a.kv:${packed(lesson)}`);
  await press(tag);
  await says("Wrong");
  assert.equal(await page.getByText(tag).count(), 3);
  await press("Next");
  await page.getByRole("textbox", { name: "Your answer" }).fill("seven");
  await press("Check");
  await says("Your score: 1 of 2 right.");
  const rubric = `# ${tag}\n#\n# ${tag}\nPUT b '${tag}'\n# submission\n# task (1 point): ${tag}\n# hint: ${tag}\nGET a => 1\n`;
  await page.goto(`${base}#run=exercise+a.kv+--start&file=a.kv:${packed(rubric)}`);
  await says("Points: 0 of 1");
  assert.equal(await page.getByText(tag).count(), 5);
});

for (const colorScheme of /** @type {const} */ (["light", "dark"])) {
  test(`axe-core finds no violation of WCAG 2.1 AA in ${colorScheme} colours`, async () => {
    const { page, says, shows, enter } = await visit("", { colorScheme });
    const check = () => checkAccessibility(page);
    await says("What happens next?");
    await shows("paused");
    await check();
    await page.goto(base + question);
    await shows("IN DOUBT");
    await check();
    await page.locator("#choices button").first().click();
    await says("Wrong");
    await check();
    await page.goto(base + writeSkew);
    await says("Points: 0 of 10");
    await enter("MSET alice off bob off; SCAN; EXPECT ROWS 2; COMMIT", "NO_TXN");
    await says("Points: 3 of 10");
    await check();
    await page.click("#contents");
    await page.getByRole("dialog").waitFor();
    await check();
  });
}

test("on a phone the panel's text has 16 pixels, the dashboard always shows, and a finger scrolls", async () => {
  const { page, says, shows, screen, enter } = await visit(question, phone);
  async function checkPanel() {
    const sizes = await page.locator("#panel *").evaluateAll((all) => all.map((e) => parseFloat(getComputedStyle(e).fontSize)));
    assert.ok(Math.min(...sizes) >= 16, `${sizes}`);
    assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), page.viewportSize()?.width);
  }
  await says("she has to wait");
  for (const [i, change] of [
    () => page.setViewportSize({ width: 700, height: 300 }),
    () => page.setViewportSize(phone.viewport),
    () => page.tap("#larger"),
    () => page.tap("#larger"),
  ].entries()) {
    await change();
    await page.locator("#next:enabled, #skip:visible").tap();
    await shows(`step ${7 + i} of`);
    await checkPanel();
  }
  await page.goto(base + writeSkew);
  await says("Points: 0 of 10");
  await checkPanel();
  await page.tap("#keyboard");
  await enter(`${"GET bob; ".repeat(20)}SELECT 6 * 7000;`, "42000");
  await screen().filter({ hasText: "Type your" }).waitFor({ state: "detached" });
  const touch = await page.context().newCDPSession(page);
  for (let swipe = 0; swipe < 4; swipe++) {
    await touch.send("Input.dispatchTouchEvent", { type: "touchStart", touchPoints: [{ x: 100, y: 400 }] });
    for (const y of [500, 650]) await touch.send("Input.dispatchTouchEvent", { type: "touchMove", touchPoints: [{ x: 100, y }] });
    await touch.send("Input.dispatchTouchEvent", { type: "touchEnd", touchPoints: [] });
  }
  await shows("Type your");
});

test("on a phone the dashboard starts without asking for more columns", async () => {
  const page = await browser.newPage(phone);
  await page.addInitScript(() => {
    globalThis.Worker = class extends Worker {
      constructor(/** @type {string | URL} */ url, /** @type {WorkerOptions=} */ options) {
        super(url, options);
        this.addEventListener("message", (/** @type {MessageEvent<FromWorker>} */ { data }) => {
          if (data.type === "output") sessionStorage.output += new TextDecoder().decode(data.data);
        });
      }
    };
  });
  await page.goto(`${base}#run=dash`);
  await drive(page).shows("kv>");
  const output = await page.evaluate(() => sessionStorage.output);
  assert.match(output, /kv>/);
  assert.doesNotMatch(output, /60 columns/);
});

/**
 * Records what a screen reader would speak: the text that is added to a live region.
 * @param {import("playwright-core").Page} page
 */
async function listen(page) {
  /** @type {string[]} */
  const spoken = [];
  await page.exposeFunction("speak", (/** @type {string} */ text) => spoken.push(text));
  await page.evaluate(() => {
    const { speak } = /** @type {{ speak: (text: string) => void }} */ (/** @type {unknown} */ (window));
    for (const region of document.querySelectorAll("[aria-live], [role=status], [role=alert]")) {
      new MutationObserver(() => region.ariaLive !== "off" && region.textContent && speak(region.textContent))
        .observe(region, { childList: true, subtree: true });
    }
  });
  /** Waits for speech that matches. It returns that speech with all that came before, and forgets them. */
  return async (/** @type {RegExp} */ pattern) => {
    const deadline = Date.now() + 60_000;
    while (!spoken.some((text) => pattern.test(text))) {
      assert.ok(Date.now() < deadline, `no ${pattern} in:\n${spoken.join("\n")}`);
      await page.evaluate(() => new Promise(requestAnimationFrame));
    }
    return spoken.splice(0, spoken.findIndex((text) => pattern.test(text)) + 1).join("\n");
  };
}

test("a repeated result, a refused paste, and the answers to e and ? are announced", async () => {
  const { page, dashboard } = await visit("#run=dash");
  await dashboard();
  const hears = await listen(page);
  await page.keyboard.type("GET bob\n");
  await hears(/main ran GET bob/);
  for (let i = 0; i < 2; i++) {
    await page.keyboard.type("SHOW latency\n");
    await hears(/^main ran SHOW latency/);
  }
  await page.keyboard.type("BEGIN ON n3; PUT bob 1; PUT joe 2; COMMIT\n");
  assert.equal((await hears(/ran COMMIT: committed.*log records/)).match(/ran (BEGIN|COMMIT)/g)?.length, 2);
  await page.keyboard.press("Escape");
  await page.locator(".xterm-rows", { hasText: "? keys" }).waitFor({ state: "attached" });
  await page.keyboard.press("e");
  await hears(/committed[^]*1\. [^]*2\. /);
  await page.keyboard.press("?");
  await hears(/^Help\..*e: explain why/);
  for (let i = 0; i < 2; i++) {
    await page.locator(".xterm-helper-textarea").evaluate((field) => {
      const clipboardData = new DataTransfer();
      clipboardData.setData("text/plain", "PUT a 1\nPUT b\nPUT c 3\n");
      field.dispatchEvent(new ClipboardEvent("paste", { clipboardData }));
    });
    await hears(/^paste refused\..*line 2/);
  }
});

test("the step, the way to the choices, a table, and results during Play are announced", async () => {
  const { page, says, press } = await visit("#run=dash+in-doubt+--step+2");
  await says("Step 2 of");
  const hears = await listen(page);
  await press("Next");
  await hears(/Step 3 of/);
  await hears(/Choices: outcome unknown; committed; aborted\..*Shift-Tab/);
  await page.keyboard.press("ArrowDown");
  await page.keyboard.press("Enter");
  await hears(/Right: outcome unknown/);
  await press("Play");
  await hears(/alice ran COMMIT: outcome unknown/);
  await hears(/node n3; record COMMIT/);
});

test("a question and its answer announce nothing of an earlier step", async () => {
  const { page, says, press } = await visit("#run=dash+raft-logs+--step+5");
  await says("Step 5 of");
  await page.locator("#announcement", { hasText: "main ran WHY r1" }).waitFor({ state: "attached" });
  const hears = await listen(page);
  await press("Next");
  await press("two");
  const spoken = await hears(/Right: two/);
  await press("Next");
  assert.doesNotMatch(spoken + await hears(/main ran LEAD ON n2/), /ran WHY|clock is held/);
});

test("a LOAD is announced when it starts and pauses, and no result is announced twice", async () => {
  const script = "# steps: paragraphs\nPUT a 1\n\nAFTER 100ms PUT b 1\nAFTER 200ms PUT c 1\nLOAD transfer FOR 50m\nWHY\n";
  const { page, says } = await visit(`#run=dash+a.kv+--step+1&file=a.kv:${packed(script)}`);
  await says("Step 1 of");
  const hears = await listen(page);
  await page.keyboard.press("Space");
  const spoken = [await hears(/LOAD is running/), await hears(/ran PUT c 1/)];
  await page.keyboard.press("Space");
  spoken.push(await hears(/^The LOAD is paused\.$/));
  await page.keyboard.press("Space");
  spoken.push(await hears(/^The LOAD is running/));
  await page.keyboard.press("Escape");
  spoken.push(await hears(/ran LOAD/));
  assert.deepEqual(spoken.join("\n").match(/ran (AFTER \w+|PUT \w)/g), ["ran AFTER 100ms", "ran AFTER 200ms", "ran PUT b", "ran PUT c"]);
  await page.keyboard.type(":PUT a 2; WHY\n");
  assert.match(await hears(/ran WHY/), /ran WHY\. \S/);
});

test("a button adds a file, and the error of SOURCE names it", async () => {
  const { page, shows, enter, notifies } = await visit("#run=");
  await shows("kv>");
  await enter("SOURCE mine.kv", "Press Add file");
  const hears = await listen(page);
  const chooser = page.waitForEvent("filechooser");
  await page.keyboard.press("Shift+Tab");
  await page.locator("#add").press("Enter");
  await (await chooser).setFiles({ name: "mine.kv", mimeType: "text/plain", buffer: Buffer.from("PUT bob 4711\n") });
  await notifies("Added mine.kv");
  await hears(/Added mine.kv/);
  await enter("SOURCE mine.kv", "4711");
});

test("the first page announces a deleted account", async () => {
  const { page, press, says } = await visit("", { reducedMotion: "reduce" });
  await press("Let it commit");
  await says("Bob now has 3 coins");
  const hears = await listen(page);
  await page.locator(".xterm-helper-textarea").focus();
  await page.keyboard.type("DEL bob\n");
  await hears(/Bob's account is deleted\. Joe has 9 coins\./);
});

test("the menu returns to a lesson's place, and Start again to its start", async () => {
  const { page, says, press, choose } = await visit("#run=dash+in-doubt+--step+1");
  await says("Step 1 of");
  await press("Next");
  await says("Step 2 of");
  await choose(/ hello$/);
  await says("Lesson 1 ·");
  await choose(/^In doubt, with no one/);
  await says(/Lesson 10 · Step 2 of/);
  await page.goto(`${base}#run=dash+in-doubt+--step+${await page.locator("#steps").getAttribute("max")}`);
  await press("Start again");
  await says(/Lesson 10 · \d+ steps/);
});

test("a small phone shows the choices of a long question and the way to its start, also when it is turned", async () => {
  const { page, says, press } = await visit("#run=dash+in-doubt+--step+14", { ...phone, viewport: { width: 320, height: 568 } });
  await says("Step 14 of");
  await press("Next");
  await says("Step 15 of");
  /** @type {(outer: string, inner: string) => Promise<void>} */
  async function checkContains(outer, inner) {
    const [a, b] = [await page.locator(outer).boundingBox(), await page.locator(inner).boundingBox()];
    assert.ok(a && b && b.y >= a.y && b.y + b.height <= a.y + a.height && b.x + b.width <= a.x + a.width, JSON.stringify([inner, a, b]));
  }
  await checkContains("#reading", "#choices");
  await checkContains("body", "#add");
  await checkContains("body", "#larger");

  await page.getByText("More text above").tap();
  await checkContains("#reading", "#caption p:first-child");
  await page.getByText("More text above").waitFor({ state: "hidden" });
  for (const viewport of [{ width: 568, height: 320 }, { width: 320, height: 568 }]) {
    await page.setViewportSize(viewport);
    await page.evaluate(() => new Promise((resolve) => requestAnimationFrame(() => requestAnimationFrame(resolve))));
    await checkContains("#reading", "#choices");
  }
});
