// Tests a student's visits: stored work, and hosts that are at fault.
// Each test has a browser profile of its own.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { after, afterEach, test } from "node:test";
import { pathToFileURL } from "node:url";
import { checkAccessibility, drive, launch, packed, setting } from "./harness.js";

const { browser, base, host, stop } = await launch();
const folder = setting("CONCLAVE_TEST_SITE");
const prompt = base + "#run=";
const writeSkew = "#run=exercise+write-skew+--start";
/** @type {string[]} */
const errors = [];

afterEach(async () => {
  host.alter = undefined;
  await Promise.all(browser.contexts().map((context) => context.close()));
  assert.deepEqual(errors.splice(0), []);
});
after(stop);

/** @param {import("playwright-core").BrowserContext} context */
async function newTab(context) {
  const page = await context.newPage();
  page.on("pageerror", (error) => errors.push(error.message));
  return { page, context, ...drive(page) };
}

/** @param {import("playwright-core").BrowserContextOptions} options */
const newProfile = async (options = {}) => newTab(await browser.newContext(options));

/** Has the host serve a page of a learning platform, with the site in a frame. */
function embed(/** @type {string} */ sandbox) {
  host.alter = (name, reply) => name === "platform.html" && Object.assign(reply, {
    status: 200, body: `<input autofocus><iframe src="./#run=" width="900" height="600" sandbox="${sandbox}"></iframe>`,
  });
  return base + "platform.html";
}

test("a commit on the dashboard is stored when it has played", async () => {
  const { page, shows, enter, dashboard } = await newProfile();
  await page.goto(base + "#run=dash");
  await dashboard();
  await enter("MSET bob 1 zoe 42000", "in two phases");
  // While the commit plays, it is stored as a paused run.
  await page.waitForFunction(() => /^(?!.*AUTO).*MSET/s.test(localStorage["conclave:/course/:work.session"] ?? ""));
  await page.reload();
  await shows("42000");
});

test("the names of nodes return with stored work", async () => {
  const { page, shows, enter, notifies } = await newProfile();
  await page.goto(prompt);
  await shows("kv>");
  await enter("CLUSTER SITES hq: | Paris: AF226=2 | Delhi: AI314=1; KILL delhi", "Delhi is down");
  await page.reload();
  await notifies("restored");
  await enter("RECOVER n3", "Delhi is up");
});

test("work returns after a reload, Back and a closed tab, and can be started again", async () => {
  const { page, context, shows, enter, notifies, says, choose } = await newProfile();
  await page.goto(prompt);
  await shows("kv>");
  await enter("PUT own 42000; EXERCISE", "Cause write skew");
  await enter("EXERCISE 2", "Type your statements");
  assert.equal(new URL(page.url()).hash, writeSkew);
  await enter("alice: BEGIN; SCAN; bob: BEGIN; SCAN; PUT bob off; COMMIT", "committed");
  await page.reload();
  await notifies("restored");
  await shows("bob: COMMIT");
  await enter("alice: PUT alice off; COMMIT; SCORE", /10\s+10\s+total/);
  assert.ok(await page.locator("#notice").isHidden(), "the note is obsolete");
  await choose(/^(?!Cause).* write-skew$/);
  await says("Lesson 15");
  await page.goBack();
  await shows("alice: COMMIT");
  await page.close();

  const tab = await newTab(context);
  await tab.page.goto(base + "#run=exercise+2+--start");
  await tab.shows("alice: COMMIT");
  await tab.press("Start again");
  await tab.notifies("started again");
  await tab.press("Undo");
  await tab.notifies("restored");
  await tab.press("Start again");
  await tab.notifies("started again");
  await tab.shows("kv>");
  await tab.enter("SCORE", /\b0\s+10\s+total/);
  await tab.enter("EXERCISE OFF", "PUT own 42000");
});

/** Returns a profile with the local storage of a sample in testdata. */
function profileWith(/** @type {string} */ sample) {
  const stored = JSON.parse(readFileSync(join("testdata", sample), "utf8"));
  const localStorage = Object.entries(stored).map(([name, value]) => ({ name, value }));
  return newProfile({ storageState: { cookies: [], origins: [{ origin: new URL(base).origin, localStorage }] } });
}

/** Returns the labels of the notice's buttons that have the colour of the panel's primary button. */
const highlighted = (/** @type {import("playwright-core").Page} */ page) => page.evaluate(() => {
  const [primary, ...buttons] = [...document.querySelectorAll("#download, #actions button")];
  const colour = (/** @type {Element | undefined} */ e) => e && getComputedStyle(e).backgroundColor;
  return buttons.filter((each) => colour(each) === colour(primary)).map((each) => each.textContent);
});

/** Waits until the work in some slot has a text. */
const awaitStored = (/** @type {import("playwright-core").Page} */ page, /** @type {string} */ text) =>
  page.waitForFunction((part) => Object.entries(localStorage).some(([key, work]) => key.includes(":work.") && work.includes(part)), text);

const fillStorage = (/** @type {import("playwright-core").Page} */ page) => page.evaluate(() => {
  for (let size = 1 << 22; size > 0; size >>= 1) {
    try { localStorage.setItem(`filler${size}`, "x".repeat(size)); } catch { /* it is nearly full */ }
  }
});

const rubricLink = (/** @type {string} */ task) =>
  `#run=exercise+rubric.kv+--start&file=rubric.kv:${packed(`# ${task}\n# submission\n# task (7 points): a is 3\nGET a => 3\n`)}`;

test("work of the first format opens in each course, and no course changes that of another", async () => {
  const { page, shows, enter, says, choose, press, notifies } = await profileWith("storage-1.json");
  await page.goto(base);
  await page.locator("#course[href$='snapshot']", { hasText: "Continue the course" }).waitFor();
  await page.goto(prompt);
  await shows("42010");
  await enter("COMMIT", "committed @5");
  await choose(/Cause write skew.*10\/10/);
  await says("Points: 10 of 10");
  await press("Start again");
  await says("Points: 0 of 10");
  await enter("MSET alice off bob off", "committed");
  await says("Points: 3 of 10");

  await page.goto(base.replace("course", "course2") + writeSkew);
  await says("Points: 10 of 10");
  await press("Start again");
  await says("Points: 0 of 10");
  await page.goto(base + "index.html" + writeSkew);
  await says("Points: 3 of 10");

  await page.goto(base + rubricLink("Set a to three."));
  await notifies("another link: “PUT a 3");
  assert.deepEqual(await highlighted(page), []);
  await press("Continue it here");
  await says("Points: 7 of 7");
  await page.goto(base + rubricLink("Set a to tree."));
  await notifies("Your earlier work is restored");
});

test("a corrected rubric offers the earlier work, and the menu lists the work on other links", async () => {
  const { page, says, choose, press, notifies, enter, shows } = await profileWith("storage-2.json");
  await page.goto(base + rubricLink("Set a to three."));
  await says("Points: 0 of 7");
  await shows("kv>");
  await enter("SELECT 6 * 7000;", "42000");
  assert.deepEqual(await page.locator("#actions button").allTextContents(), ["Continue it here"]);
  assert.deepEqual(await highlighted(page), ["Continue it here"]);
  await press("Continue it here");
  await says("Points: 7 of 7");
  await press("Start again");
  await says("Points: 0 of 7");
  await page.goto(base + rubricLink("This is the homework of another week."));
  await notifies("another link");
  await says("Points: 0 of 7");
  await enter("PUT a 2", "committed");
  await choose(/rubric.kv.*7\/7/);
  await says("Set a to tree.");
  await choose(/rubric.kv.*0\/7/);
  await says("another week");
});

test("a corrected rubric names the work that it offers, until the student takes or closes the offer", async () => {
  const { page, says, press, notifies, enter, shows, choose } = await newProfile();
  const homework = (/** @type {number} */ n, /** @type {string} */ task) => `${base}#run=exercise+hw.kv+--start&file=hw.kv:` +
    packed(`# Homework ${n}\n#\n# ${task}\n# submission\n# task (${n} points): added\nGET a => ${n}\n`);
  for (const n of [1, 2]) {
    await page.goto(homework(n, "Add."));
    await says(`Points: 0 of ${n}`);
    await shows("kv>");
    await enter(`INCR a ${n}`, "committed");
    await awaitStored(page, `"${n}/${n}"`);
  }
  const offer = /^You have worked on another link.*“Homework 1” \(hw\.kv, .*\d{4}.*, 1\/1 points\)\.$/;
  await page.goto(homework(1, "Add one."));
  await notifies(offer);
  await shows("kv>");
  await enter("PUT probe 1", "committed");
  await awaitStored(page, "PUT probe");
  await notifies(offer);
  await page.reload();
  await shows("PUT probe");
  await notifies(offer);
  await page.click("#close");
  await page.reload();
  await notifies(/^Your earlier work is restored.$/);

  await page.goto(homework(1, "Add 1 to a."));
  await says("Add 1 to a.");
  await notifies(/“Homework 1” .*0\/1 points/);
  await press("Other work");
  assert.equal(await page.locator("#actions button").count(), 3);
  assert.deepEqual(await highlighted(page), []);
  await checkAccessibility(page);
  await press("Homework 2");
  await shows("INCR a 2");
  await press("Start again");
  await notifies("started again");
  await press("Other work");
  await press("1/1 points");
  await says("Points: 1 of 1");
  await page.reload();
  await notifies(/^Your earlier work is restored.$/);
  await choose(/^Homework 2 hw\.kv, .*2\/2/);
  await says("Points: 2 of 2");
});

test("a new homework with the same files opens empty", async () => {
  const { page, says, notifies, enter, shows } = await newProfile();
  const rows = packed("key,value\n" + Array.from({ length: 200 }, (_, i) => `k${i},${i}\n`).join(""));
  const homework = (/** @type {number} */ n) => `${base}#run=exercise+hw.kv+--start&file=hw.kv:` +
    `${packed(`# Add ${n}.\n# submission\n# task (7 points): added\nGET a => ${n}\n`)}&file=rows.csv:${rows}`;
  for (const n of [41000, 42000]) {
    await page.goto(homework(n));
    await says(`Add ${n}.`);
    await says("Points: 0 of 7");
    await shows("kv>");
    if (n === 42000) await notifies("another link");
    await enter(`INCR a ${n}`, "committed");
    await says("Points: 7 of 7");
  }
});

test("work of only locks is offered, and work that is replaced returns after a reload", async () => {
  const { page, says, press, notifies, enter, shows, screen } = await newProfile();
  const hides = (/** @type {string} */ text) => screen().filter({ hasText: text }).first().waitFor({ state: "detached" });
  await page.goto(base + rubricLink("First version."));
  await shows("kv>");
  await enter("BEGIN; LOCK older; COMMIT", "committed");
  await awaitStored(page, "LOCK older");
  await page.goto(base + rubricLink("Second version."));
  await says("Second version.");
  await shows("kv>");
  await enter("GET newer", "GET newer");
  await press("Continue it here");
  await shows("LOCK older");
  await page.reload();
  await notifies("has replaced what was here");
  await press("Undo");
  await shows("GET newer");
  await press("Start again");
  await hides("GET newer");
  await shows("kv>");
  await enter("PUT a 3", "committed");
  await press("Undo");
  await shows("GET newer");
  await page.click("#close");

  await page.reload();
  await notifies(/^Your earlier work is restored.$/);
  await page.click("#contents");
  await press("Continue other work here");
  assert.equal(await page.locator("#actions button").count(), 2);
  await press("PUT a 3");
  await says("Points: 7 of 7");
});

test("replaced work opens in both of its layouts", async () => {
  for (const sample of ["storage-5.json", "storage-6.json"]) {
    const { page, shows, press, notifies } = await profileWith(sample);
    await page.goto(prompt);
    await shows("GET current");
    await notifies("started again");
    await press("Undo");
    await shows("PUT replaced 1");
    await page.reload();
    await press("Undo");
    await shows("GET current");
    if (sample === "storage-5.json") continue;
    await press("Other work");
    await press("PUT oldest 1");
    await shows("kv> PUT oldest 1");
  }
});

test("a full storage loses no replaced work, unless the student deletes it", async () => {
  const { page, shows, enter, press, notifies } = await profileWith("storage-6.json");
  const replaced = () => page.evaluate(() => Object.keys(localStorage).filter((key) => key.includes("discarded")).length);
  await page.goto(prompt);
  await shows("GET current");
  await fillStorage(page);
  await enter("PUT more 1", "committed");
  await notifies("storage is full");
  assert.equal(await replaced(), 2);
  await press("Delete all replaced work");
  await awaitStored(page, "PUT more 1");
  assert.equal(await replaced(), 0);
});

test("an added file survives Start again, and does not replace the teacher's", async () => {
  const { page, says, press, notifies, enter, shows } = await newProfile();
  const link = (/** @type {string} */ title) => `${base}#run=exercise+hw.kv+--start&file=d.csv:${packed("key,value\nteacher,41000\n")}` +
    `&file=hw.kv:${packed(`# ${title}\nIMPORT d.csv\n# submission\n# task (7 points): all\nMGET teacher student a => teacher=41000 student=2 a=3\n`)}`;
  await page.goto(link("Homework 1"));
  await shows("kv>");
  await page.setInputFiles("#files", Object.entries({ "d.csv": "key,value\nstudent,2\n", "hw.kv": "PUT a 3\n" })
    .map(([name, text]) => ({ name, mimeType: "text/plain", buffer: Buffer.from(text) })));
  await notifies("Added");
  await enter("GET before", "GET before");
  await press("Start again");
  await notifies("started again");
  await says("Points: 0 of 7");
  await shows("kv>");
  await enter("IMPORT d.csv; SOURCE hw.kv", "committed");
  await says("Points: 7 of 7");

  await page.goto(link("Homework 2"));
  await says("Homework 2");
  await shows("kv>");
  await enter("IMPORT d.csv PREFIX x; INCR x/teacher 1000", "42000");
});

test("a reload while the commit of SPREAD is paused keeps the new ranges", async () => {
  const { page, shows, enter, notifies, dashboard } = await newProfile();
  await page.goto(prompt);
  await shows("kv>");
  await enter("BEGIN; PUT alice 100; PUT bob 50; COMMIT", "committed");
  await awaitStored(page, "COMMIT");
  await page.goto(base + "#run=dash");
  await dashboard();
  await page.keyboard.type("SPREAD\n");
  await page.getByRole("button", { name: "Resume" }).waitFor();
  await page.reload();
  await notifies("restored");
  await dashboard();
  await page.locator("#nodes li", { hasText: /^n2 .*Key alice is 100/ }).waitFor({ state: "attached" });
  await page.locator("#nodes li", { hasText: /^n3 .*Key bob is 50/ }).waitFor({ state: "attached" });
});

test("the second click on Start again hits nothing that has moved there", async () => {
  const { page, shows, enter, says, press, notifies } = await newProfile();
  page.on("download", () => errors.push("a download"));
  await page.goto(base + rubricLink("Set a to three."));
  await shows("kv>");
  await enter("PUT a 3", "committed");
  await says("Points: 7 of 7");
  await page.hover("#restart");
  await page.mouse.down();
  await page.mouse.up();
  await notifies("started again");
  await says("Points: 0 of 7");
  // Which control is under the pointer now depends on the size of the window.
  for (const control of ["#download", "#actions button", "#close"]) {
    await page.hover(control);
    await page.mouse.down({ clickCount: 2 });
    await page.mouse.up({ clickCount: 2 });
  }
  await enter("SELECT 6 * 7000;", "42000");
  await press("Undo");
  await says("Points: 7 of 7");
});

test("in a frame, Undo lasts until it is taken or closed", async () => {
  const { page } = await newProfile();
  await page.goto(embed("allow-scripts allow-same-origin"));
  const frame = page.frameLocator("iframe");
  const { screen, shows, enter, press, notifies } = drive(page, frame);
  const stored = (/** @type {string} */ text) =>
    page.waitForFunction((part) => localStorage["conclave:/course/:work.session"]?.includes(part), text);
  /** Starts again, and waits for the prompt without the given text. */
  async function startAgain(/** @type {string} */ text) {
    await press("Start again");
    await screen().filter({ hasText: text }).first().waitFor({ state: "detached" });
    await shows("kv>");
    await frame.locator("#terminal").click();
  }
  await shows("kv>");
  await frame.locator("#terminal").click();
  await enter("PUT own 41999", "committed");
  await startAgain("41999");
  await press("Download as a script");
  await notifies(/blocks downloads.*started again/);
  await enter("HELP GET\nBACK\nGET probe", "GET probe");
  await stored("GET probe");
  await page.reload();
  await shows("GET probe");
  await notifies("started again");
  await press("Undo");
  await shows("PUT own 41999");

  await startAgain("41999");
  await enter("PUT other 1", "committed");
  await stored("PUT other 1");
  await notifies("started again");
  await frame.locator("#close").click();
  await page.reload();
  await notifies(/^Your earlier work is restored.$/);
});

test("Undo survives a double click on Start again, and a second start", async () => {
  const { page, shows, enter, says, press, notifies } = await newProfile();
  await page.goto(base + rubricLink("Set a to three."));
  await shows("kv>");
  await enter("PUT a 3", "committed");
  await says("Points: 7 of 7");
  await page.dblclick("#restart", { delay: 30 });
  await says("Points: 0 of 7");
  await press("Start again");
  await notifies("started again");
  await press("Undo");
  await says("Points: 7 of 7");
});

test("Undo survives a reload, and a new start without a connection", async () => {
  const { page, context, shows, enter, says, press, notifies } = await newProfile();
  await page.goto(base + rubricLink("Set a to three."));
  await shows("kv>");
  await enter("PUT a 3", "committed");
  await says("Points: 7 of 7");
  await context.route("**/worker*.js", (route) => route.abort());
  await press("Start again");
  await notifies("has failed");
  await context.unrouteAll();
  await page.reload();
  await notifies("started again");
  await press("Undo");
  await says("Points: 7 of 7");
});

test("without storage, Undo and Continue restore the work", async () => {
  const { page, context } = await newProfile();
  await context.addInitScript(() => {
    for (const name of ["localStorage", "sessionStorage"]) {
      Object.defineProperty(window, name, { get() { throw new DOMException("denied", "SecurityError"); } });
    }
  });
  await page.goto(embed("allow-scripts allow-same-origin"));
  const frame = page.frameLocator("iframe");
  const { screen, shows, enter, press, notifies } = drive(page, frame);
  await shows("kv>");
  await frame.locator("#terminal").click();
  await enter("PUT own 41998", "committed");
  await notifies("storage is blocked");
  await press("Start again");
  await screen().filter({ hasText: "41998" }).waitFor({ state: "detached" });
  await press("Undo");
  await shows("PUT own 41998");
  await enter("INCR own; QUIT", "41999");
  await press("Continue");
  await notifies("restored");
  await enter("INCR own", "42000");
  await notifies("storage is blocked");
});

test("a lesson stores no place while it returns to its step", async () => {
  const { page, says, press } = await newProfile();
  await page.addInitScript(() => {
    const { setItem } = Storage.prototype;
    Storage.prototype.setItem = function (key, value) {
      if (this === sessionStorage) setItem.call(localStorage, "steps", `${localStorage.steps ?? ""} ${JSON.parse(value).step}`);
      setItem.call(this, key, value);
    };
  });
  await page.goto(base + "#run=dash+in-doubt+--step+8");
  await says("Step 8 of");
  await press("Next");
  await says("Step 9 of");
  await page.reload();
  await says("Step 9 of");
  assert.match(await page.evaluate(() => localStorage.steps), /^( 8)+( 9)+$/);
});

test("a rubric that fails shows no points, and takes no work from its earlier version", async () => {
  const { page, shows, enter, says, notifies } = await newProfile();
  const link = (/** @type {string} */ setup) =>
    `${base}#run=exercise+r.kv+--start&file=r.kv:${packed(`${setup}\n# submission\n# task (7 points): a is 3\nGET a => 3\n`)}`;
  await page.goto(link("HEAL"));
  await shows("kv>");
  await enter("PUT a 3", "committed");
  await says("Points: 7 of 7");
  await page.goto(link("COMMIT"));
  await notifies("could not run this link");
  assert.doesNotMatch(await page.locator("#panel").innerText(), /7 of 7/);
  assert.equal(await page.evaluate(() => Object.keys(localStorage).filter((key) => key.includes("work.link.")).length), 1);
});

test("a restored statement that names a site of the set-up is shown", async () => {
  const { page, shows, enter, notifies } = await newProfile();
  const rubric = "CLUSTER SITES Paris: a=1 | Delhi: b=2\n# submission\n# task (1 point): a is 3\nGET a => 3\n";
  await page.goto(`${base}#run=exercise+r.kv+--start&file=r.kv:${packed(rubric)}`);
  await shows("kv>");
  await enter("VOTE Delhi NO", "will vote no");
  await page.reload();
  await notifies("restored");
  await shows("will vote no");
  await shows("kv> VOTE Delhi NO");
});

test("after a reload, BACK returns from a sourced run to the earlier work", async () => {
  const { page, shows, enter, notifies, screen } = await newProfile();
  await page.goto(prompt);
  await shows("kv>");
  const saved = "# A saved conclave run: each statement with its result.\nCLUSTER NODES 2 SEED 1 => OK\nPUT other 1 => OK\n";
  await page.setInputFiles("#files", { name: "run.kv", mimeType: "text/plain", buffer: Buffer.from(saved) });
  await notifies("Added run.kv");
  await enter("PUT own 41999; SOURCE run.kv", "undoes the file");
  const advice = /BACK \d+/.exec((await screen().allTextContents()).join("\n"))?.[0];
  await page.waitForFunction(() => localStorage["conclave:/course/:work.session"]?.includes("other"));
  await page.reload();
  await shows("PUT other 1");
  await enter(`${advice}; INCR own`, "42000");
});

test("Ctrl-C during a restore leaves the stored work as it is", async () => {
  const work = JSON.stringify({ version: 1, files: { "session.kv": "LOAD transfer FOR 50m\nPUT last 1\n" }, score: "" });
  const localStorage = [{ name: "conclave:/course/:work.session", value: work }];
  const { page, shows, notifies } = await newProfile({ storageState: { cookies: [], origins: [{ origin: new URL(base).origin, localStorage }] } });
  await page.goto(prompt);
  await shows("kv> LOAD");
  await page.keyboard.press("Control+c");
  await shows("stored work is unchanged");
  await notifies("has ended");
  assert.equal(await page.evaluate(() => window.localStorage["conclave:/course/:work.session"]), work);
});

test("a typed LESSON gets an address and a title, and leaves the stored session alone", async () => {
  const { page, shows, enter, says, dashboard } = await newProfile();
  await page.goto(prompt);
  await shows("kv>");
  await page.keyboard.type("PUT own 42000; LESSON in-doubt\n");
  await says("Lesson 10 · Step 1 ");
  assert.equal(new URL(page.url()).hash, "#run=lesson+in-doubt");
  assert.match(await page.title(), /^In doubt/);
  await page.goto(base + "#run=dash");
  await dashboard();
  await page.keyboard.type("LESSON 15\n");
  await says("Lesson 15");
  assert.equal(new URL(page.url()).hash, "#run=dash+15");
  await page.goto(prompt);
  await shows("HELP explains");
  await enter("INCR own", "42001");
});

test("a run that was stored with its steps opens without them", async () => {
  const { page, shows, enter, screen } = await profileWith("storage-3.json");
  await page.goto(prompt);
  await shows("KILL n1");
  await enter("RECOVER n1; ADVANCE 1s; INCR zoe 41997", "42000");
  assert.doesNotMatch((await screen().allTextContents()).join("\n"), /STEP (POINT|TIMER)/);
});

test("work that is marked as only reading is restored", async () => {
  const { page, shows, notifies } = await profileWith("storage-4.json");
  await page.goto(prompt);
  await notifies("restored");
  await shows("GET unwritten");
});

test("two tabs do not overwrite each other", async () => {
  const first = await newProfile();
  const second = await newTab(first.context);
  const stored = () => first.page.evaluate(() => localStorage["conclave:/course/:work.session"]);
  for (const tab of [first, second]) {
    await tab.page.goto(prompt);
    await tab.shows("kv>");
  }
  await first.enter("PUT first 1", "committed");
  await second.notifies("another tab");
  await second.enter("PUT second 2", "committed");
  assert.doesNotMatch(await stored(), /second/);
  await second.press("Keep this tab's work");
  await first.page.waitForFunction(() => localStorage["conclave:/course/:work.session"]?.includes("second"));
  await first.press("Open the other tab's work");
  await first.shows("PUT second 2");
  assert.ok(await second.page.locator("#notice").isHidden());
});

test("if the work cannot be stored, the page says so and asks before it is left", async () => {
  const { page, shows, enter, notifies, choose } = await newProfile();
  await page.goto(base + writeSkew);
  await shows("kv>");
  await fillStorage(page);
  await enter("MSET alice off bob off", "committed");
  await notifies("storage is full");
  for (const leave of [
    () => choose("hello"),
    () => page.evaluate(() => (location.hash = "run=dash")),
    () => page.locator("#terminal textarea").pressSequentially("EXERCISE sql\n"),
    () => page.evaluate(() => location.reload()),
  ]) {
    await Promise.all([page.waitForEvent("dialog").then((dialog) => dialog.dismiss()), leave()]);
    await page.waitForURL(base + writeSkew);
  }
  await page.getByRole("button", { name: "Leave anyway" }).waitFor();
  await page.evaluate(() => localStorage.clear());
  await enter("SCORE", /3\s+10\s+total/);
  await page.locator("#notice").waitFor({ state: "hidden" });
});

test("a key is not kept waiting while long work is stored", async () => {
  const { page, shows, enter } = await newProfile();
  await page.goto(prompt);
  await shows("kv>");
  await enter("CREATE TABLE t (n INT PRIMARY KEY); INSERT INTO t SELECT * FROM generate_series(1, 5000);", "5000 rows");
  await enter("SELECT sum(n) FROM t;", "12502500");
  await enter("PUT last 42000; GET last", /^\s*42000/);
  await page.waitForFunction(() => localStorage["conclave:/course/:work.session"]?.includes("GET last"));
  assert.ok(await page.locator("#notice").isHidden());
});

test("the page and the dashboard follow a light preference", async () => {
  const { page, screen, shows } = await newProfile({ colorScheme: "light" });
  /** Returns the brightness of the page, and of the brightest letters of the header. */
  const brightness = () => screen().first().evaluate((row) => {
    const of = (/** @type {string} */ colour) => (colour.match(/\d+/g) ?? []).slice(0, 3).reduce((sum, n) => sum + +n, 0);
    const letters = [...row.children].filter((e) => /\w/.test(e.textContent ?? "")).map((e) => of(getComputedStyle(e).color));
    return { page: of(getComputedStyle(document.documentElement).backgroundColor), text: Math.max(...letters) };
  });
  await page.goto(base + "#run=dash+hello");
  await shows("hello.kv");
  const light = await brightness();
  assert.ok(light.page > 700 && light.text < 400, JSON.stringify(light));
  await page.emulateMedia({ colorScheme: "dark" });
  await page.goto(prompt);
  await shows("kv>");
  const dark = await brightness();
  assert.ok(dark.page < 100 && dark.text > 600, JSON.stringify(dark));
});

test("a site that is deployed again loads no file of the old build", async () => {
  const { page, shows } = await newProfile();
  const build = /data-build="(\w+)"/.exec(readFileSync(join(folder, "index.html"), "utf8"))?.[1] ?? "";
  const old = "0".repeat(build.length);
  host.alter = (name, reply) => {
    const body = readFileSync(join(folder, name.replace(old, build)));
    Object.assign(reply, { status: 200, body: name.endsWith(".bin") ? body : `${body}`.replaceAll(build, old) });
    reply.headers["Cache-Control"] = "max-age=3600";
  };
  await page.goto(prompt);
  await shows("kv>");
  await page.goto("about:blank");
  host.alter = undefined;
  await page.goto(prompt, { waitUntil: "commit" }); // from the cache
  await page.locator(`html[data-build="${build}"]`).waitFor();
  await shows("kv>");
  const loaded = await page.evaluate(() => performance.getEntriesByType("resource").map(({ name }) => name));
  assert.deepEqual(loaded.filter((url) => !url.endsWith("/") && url !== prompt && !url.includes(build)), []);
});

test("no button takes a press before it can act on it", async () => {
  const { page } = await newProfile();
  const download = Promise.withResolvers();
  host.alter = (name) => name.startsWith("xterm.") && name.endsWith(".bin") && download.promise;
  await page.goto(prompt);
  assert.deepEqual(await page.getByRole("button", { disabled: false }).allTextContents(), []);
  download.resolve(null);
  await page.click("#contents");
  await page.getByRole("dialog").waitFor();
  assert.equal(await page.locator("button:disabled").count(), 0);
});

test("the page says why it does not load", async () => {
  const { page, shows } = await newProfile();
  const load = (/** @type {string} */ url) => page.goto("about:blank").then(() => page.goto(url, { waitUntil: "domcontentloaded" }));
  const explains = (/** @type {RegExp} */ text) => page.getByText(text).filter({ visible: true }).waitFor();
  await page.goto(pathToFileURL(join(folder, "index.html")).href);
  await explains(/web server/);
  for (const file of ["xterm", "program", "loader", "wasm_exec", "site", "conclave"]) {
    host.alter = (name, reply) => name.startsWith(file + ".") && (reply.status = 404);
    await load(prompt);
    await explains(/missing|404/);
    assert.ok(await page.getByText("Loading conclave").isHidden(), file);
  }
  host.alter = (name, reply) => name.endsWith(".js") && (reply.headers["Content-Type"] = "text/plain");
  await load(prompt);
  await explains(/text\/javascript/);
  await page.goto(embed("allow-scripts"));
  await page.frameLocator("iframe").getByText("lacks allow-same-origin").waitFor();

  host.alter = (name, reply) => name.endsWith(".bin") && (reply.headers["Content-Encoding"] = "gzip");
  await load(prompt);
  await shows("kv>");

  await page.clock.install();
  host.alter = (name) => name.endsWith(".bin") && new Promise(() => {});
  await load(prompt);
  await page.clock.runFor(20_000);
  await explains(/takes long/);
});

test("in a frame the page leaves the focus alone, and offers a file that cannot be downloaded", async () => {
  const { page } = await newProfile();
  await page.goto(embed("allow-scripts allow-same-origin"));
  const frame = page.frameLocator("iframe");
  const { shows, enter, press } = drive(page, frame);
  await shows("kv>");
  assert.equal(await page.evaluate(() => document.activeElement?.tagName), "INPUT");
  await frame.locator("#terminal").click();
  await enter("PUT a 42000; SAVE mine.kv", "in mine.kv");
  await press("Copy its text");
  await frame.locator("#link").waitFor();
  assert.match(await frame.locator("#link").inputValue(), /\nPUT a 42000/);
});
