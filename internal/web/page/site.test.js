// Tests the built site. CONCLAVE_TEST_BINARY names the native program. The tests share one page, so
// that the browser compiles the program once, and they assume nothing about the dashboard's layout.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, afterEach, test } from "node:test";
import { drive, launch, packed, setting } from "./harness.js";

const { browser, base, stop } = await launch();
const scratch = mkdtempSync(join(tmpdir(), "site-test"));
const viewport = { width: 1280, height: 720 };
const page = await browser.newPage({ viewport, permissions: ["clipboard-read"] });
const { screen, shows, enter, notifies, press, says, choose, dashboard } = drive(page);
page.on("dialog", (dialog) => dialog.accept());

/** @type {string[]} */
const problems = [];
let downloads = 0;
page.on("pageerror", (error) => problems.push(error.message));
page.on("console", (message) => message.type() === "error" && problems.push(message.text()));
page.on("request", (r) => r.url().replace("blob:", "").startsWith(new URL(base).origin) || problems.push(r.url()));
page.on("download", () => downloads++);
afterEach(async () => {
  await page.setViewportSize(viewport);
  assert.deepEqual(problems.splice(0), []);
});
after(() => stop().finally(() => rmSync(scratch, { recursive: true })));

/** @param {string[]} args */
const native = (...args) =>
  execFileSync(setting("CONCLAVE_TEST_BINARY"), args, { cwd: scratch, encoding: "utf8", maxBuffer: 1e8 });

/** @type {(name: string, text: string) => string} */
function nativeLink(name, text) {
  writeFileSync(join(scratch, name), text);
  return new URL(native("link", name, "--base", base).trim()).hash;
}

/** Follows a link, without the previous screen and without stored work. */
async function open(/** @type {string} */ fragment) {
  if (page.url() === "about:blank") await page.goto(base);
  await page.evaluate(() => (location.hash = "#run=version"));
  await notifies("has ended");
  await shows(/^conclave [\d.]+\s*$/);
  await page.evaluate(() => {
    for (const key of Object.keys(localStorage)) if (key.includes(":work.")) localStorage.removeItem(key);
  });
  await page.evaluate((hash) => (location.hash = hash), fragment);
}

async function followCopiedLink() {
  await page.click("#copy");
  await notifies("link to this session");
  await open(new URL(await page.inputValue("#link")).hash);
}

test("the prompt edits, completes, restarts, and remembers", async () => {
  await page.goto(base + "#run=");
  await shows("kv>");
  await enter("PUT bob 10", "T1 committed");
  assert.match(await page.locator("main").ariaSnapshot(), /T1 committed/);
  await page.locator("#announce").dispatchEvent("click");
  await page.getByRole("listitem").filter({ hasText: "T1 committed" }).waitFor();
  await page.keyboard.type("PUT Typed ");
  await page.keyboard.insertText("dictated");
  await enter("; GET Typed", /^\s*"?dictated"?(\s|$)/);
  await page.locator("#announce").dispatchEvent("click");
  await enter("PUT 🍕 é; SCAN", /^🍕\s+é/);
  await enter("ROLLB\t", "ROLLBACK");
  await enter("SELECT 6 * 7000;", "42000");
  await page.keyboard.type("QUIT\n");
  await notifies("has ended");
  await press("Start again");
  await screen().filter({ hasText: "42000" }).waitFor({ state: "detached" });
  await page.reload();
  await shows("kv>");
  await page.keyboard.press("ArrowUp");
  await page.keyboard.press("ArrowUp");
  await enter("", "42000");
});

test("Ctrl-C stops long statements", async () => {
  for (const line of [
    "LOAD transfer FOR 50m",
    "EXPLORE explore CRASHES 3 DROPS 3",
    "SELECT count(*) FROM generate_series(1, 100000) a, generate_series(1, 100000) b WHERE a + b < 0;",
  ]) {
    await open("#run=");
    await shows("kv>");
    await enter(line, line.slice(0, 20));
    await page.keyboard.press("Control+c");
    await shows(/interrupted|cancel/i);
    await enter("SELECT 6 * 7000;", "42000");
  }
  await open("#run=explore+explore+--crashes+3+--drops+3");
  await shows("states");
  await page.keyboard.press("Control+c");
  await notifies("exit code 130");
});

test("the dashboard follows the menu, the buttons and the window", async () => {
  await open("#run=");
  await choose("why two-phase commit blocks");
  await dashboard();
  assert.equal(new URL(page.url()).hash, "#run=dash+in-doubt");
  await open(nativeLink("my talk.kv", "PUT a 1\nSAVE first.kv\n"));
  await dashboard();
  const download = page.waitForEvent("download");
  await page.click("#next");
  await page.keyboard.press("g");
  assert.equal((await download).suggestedFilename(), "first.kv");
  const rows = await screen().count();
  await page.setViewportSize({ ...viewport, height: 1000 });
  await screen().nth(rows).waitFor();
  await screen().last().filter({ hasText: "quit" }).waitFor();
});

test("a crash that was acted out is downloaded with a breakpoint in place of its steps", async () => {
  await open("#run=dash");
  await dashboard();
  await enter("BEGIN; PUT bob 1; PUT zoe 2; COMMIT", "back into the commit");
  await page.keyboard.press("ArrowLeft");
  await shows("at the commit point");
  await enter("KILL n1", "time has stopped");
  await enter("RECOVER n1", /RECOVER n1.*replayed/);
  await shows("back into the commit"); // the recovery has played to its end
  const download = page.waitForEvent("download");
  await press("Download");
  const script = join(scratch, "crash.kv");
  await (await download).saveAs(script);
  assert.match(readFileSync(script, "utf8"), /^BREAK n1 decision\.logged.*^KILL n1.*^RECOVER n1/ms);
  assert.doesNotMatch(readFileSync(script, "utf8"), /^STEP/m);
  native("test", script);
});

test("a counterexample is played beside the user's cluster", async () => {
  const script = "CLUSTER SITES Bank: | Paris: A=1 | Delhi: B=1\nSET without wait-before-abort\nMSET A 2 B 2\n";
  await open(`#run=&file=t.kv:${packed(script)}`);
  await shows("kv>");
  await enter("PUT bob 7", "committed");
  await enter("EXPLORE t.kv CRASHES 1", "DASHBOARD COUNTEREXAMPLE");
  await enter("DASHBOARD COUNTEREXAMPLE", "q returns to your cluster");
  await page.keyboard.press("g");
  await shows("CHECK failed");
  assert.match(await page.title(), /counterexample/i);
  await press("Start again");
  await page.locator("#position", { hasText: /^\d+ steps$/ }).waitFor();
  const download = page.waitForEvent("download");
  await press("Download");
  const downloaded = readFileSync(await (await download).path(), "utf8");
  assert.match(downloaded, /CLUSTER SITES Bank.*CHECK/s);
  assert.doesNotMatch(downloaded, /bob/);
  await page.click("#next");
  await says(/^Step \d+ of/);
  await page.click("#copy");
  await notifies("of this counterexample");
  const link = new URL(await page.inputValue("#link")).hash;
  await press("Return to your cluster");
  await shows("kv>");
  await says("Your own cluster");
  assert.equal(await page.title(), "Your own cluster · conclave");
  await page.click("#terminal"); // the link to copy has taken the focus
  await enter("INCR bob 70", "77");
  await open(link);
  await says(/^Step \d+ of/);
  await shows("Paris");
});

test("a linked script goes on after a violated invariant", async () => {
  await open(nativeLink("talk.kv", "INVARIANT zero SUM KEYS a = 0\nPUT a 1\nSAY The sum is wrong now.\n"));
  await dashboard();
  await page.keyboard.press("g");
  await says("The sum is wrong now.");
});

test("exercises have a SCORE, also in a copied link", async () => {
  await open("#run=exercise+in-doubt+--start");
  await shows("kv>");
  await enter("SCORE", /0\s+10\s+total/);
  await followCopiedLink();
  await shows("kv>");
  await enter("SCORE", /0\s+10\s+total/);
  await open(nativeLink("rubric.kv", "INCR a 1\n# submission\n# task (7 points): a is 3\nGET a => 3\n"));
  await shows("kv>");
  await enter("INCR a 1; SCORE", /0\s+7\s+total/);
  await followCopiedLink();
  await shows("SOURCE session.kv");
  await enter("INCR a 1; SELECT 6 * 7000;", "42000");
  await followCopiedLink();
  await shows("42000");
  await enter("SCORE", /7\s+7\s+total/);
});

test("a rubric may have the name of the stored work", async () => {
  await open(nativeLink("session.kv", "INCR a 1\n# submission\n# task (7 points): a is 42000\nGET a => 42000\n"));
  await shows("kv>");
  await enter("INCR a 41999", "42000");
  await says("Points: 7 of 7");
  await page.reload();
  await notifies("restored");
  await says("Points: 7 of 7");
  for (const copy of [1, 2]) {
    await followCopiedLink();
    await shows("SOURCE my-session.kv");
    await says("Points: 7 of 7");
    await enter(`SELECT 43000 + ${copy};`, `4300${copy}`);
  }
});

test("files are dropped and downloaded", async () => {
  await open("#run=");
  await shows("kv>");
  await page.evaluate(() => {
    const dataTransfer = new DataTransfer();
    dataTransfer.items.add(new File(["PUT dropped 1\n"], "mine.kv"));
    dispatchEvent(new DragEvent("drop", { dataTransfer }));
  });
  await notifies("SOURCE mine.kv");
  await enter("SOURCE mine.kv", "T1 committed");
  for (const { line, want } of [
    { line: "SAVE run.kv", want: /PUT dropped 1/ },
    { line: "DIAGRAM T1 TO t1.svg", want: /<svg/ },
  ]) {
    const download = page.waitForEvent("download");
    await page.keyboard.type(line + "\n");
    assert.match(readFileSync(await (await download).path(), "utf8"), want);
  }
});

test("IMPORT decodes a legacy encoding", async () => {
  await open("#run=");
  await shows("kv>");
  await page.evaluate(() => {
    const dataTransfer = new DataTransfer();
    const alphaBeta = new Uint8Array([0x83, 0xbf, 0x83, 0xc0]);
    dataTransfer.items.add(new File(["key,value\nletters,", alphaBeta, "\n"], "old.csv"));
    dispatchEvent(new DragEvent("drop", { dataTransfer }));
  });
  await notifies("old.csv");
  await enter("IMPORT old.csv ENCODING shift_jiz", "unknown encoding");
  await enter("IMPORT old.csv ENCODING shift_jis; GET letters", "αβ");
  await enter("IMPORT old.csv", "not valid UTF-8");
  await enter("IMPORT old.csv ENCODING euc-jp", "not valid euc-jp"); // it has no character that starts with 0x83
});

test("Copy link carries the session, with its open transaction and its crash point", async () => {
  await open("#run=");
  await shows("kv>");
  await enter("BEGIN ON n3; MSET a 1 k 2; KILL n3 AT decision.logged; SELECT 6 * 7000;", "42000");
  await followCopiedLink();
  await shows("42000");
  await enter("COMMIT", "UNKNOWN");
});

test("Copy link in a lesson names the lesson and the step", async () => {
  for (const command of ["dash", "lesson"]) {
    await open(`#run=${command}+in-doubt+--step+1`);
    await says("Step 1 of");
    await press("Next");
    await says("Step 2 of");
    await page.click("#copy");
    await notifies("step 2 of this lesson");
    const { hash } = new URL(await page.inputValue("#link"));
    assert.equal(hash, `#run=${command}+in-doubt+--step+2`);
    await open(hash);
    await says("Lesson 10 · Step 2 of");
  }
});

test("the link to the statements of a lesson does not stop at its questions", async () => {
  await open(`#run=lesson+quiz-of-mine.kv&file=quiz-of-mine.kv:${packed("PUT a 1\nASK CHOICES x | y ANSWER x\nSELECT 6 * 7000;\n")}`);
  await shows("type your answer");
  await page.keyboard.type("x\n");
  await says("Right: x");
  await enter("", "42000");
  await page.click("#copy");
  await press("Link to my statements instead");
  await notifies("link to this session");
  await open(new URL(await page.inputValue("#link")).hash);
  await shows("42000");
});

test("a link cannot download, write HTML or control the terminal", async () => {
  const before = downloads;
  await open(`#run=resume+a.kv&file=a.kv:${packed("PUT a '<img src=x>'; GET a; SAVE unasked.kv")}`);
  await shows("unasked.kv");
  await shows("<img src=x>");
  await page.getByRole("button", { name: "Download unasked.kv" }).waitFor();
  assert.equal(await page.locator("img").count(), 0);
  assert.equal(downloads, before);
  for (const [fragment, message] of Object.entries({
    "#run=help+%1B%5B2J": "control characters",
    [`#run=exercise+a.kv+--rubric&file=a.kv:${packed("# \u009b2J")}`]: "control characters",
    [`#run=dash+a.kv&file=a.kv:${packed("PUT a 1\nGET a\n").slice(0, -4)}`]: "damaged",
    "#run=%E0%A4": "damaged",
    "#run=dash+no-such-lesson": "could not run this link",
    [`#run=dash+a.kv&file=a.kv:${packed("#".repeat(1_000_001))}`]: "more than 1 MB",
  })) {
    await open(fragment);
    await notifies(message);
  }
});

test("a link opens a saved run whole, although a result differs", async () => {
  const saved = "# A saved conclave run: each statement with its result.\nGET a => 1\nPUT later work => OK\n";
  for (const command of ["resume+old.kv", "dash+old.kv+--step+2"]) {
    await open(`#run=${command}&file=old.kv:${packed(saved)}`);
    await shows("every statement of old.kv ran");
  }
});

test("a link to a run that differs opens the dashboard, if it was copied there", async () => {
  const saved = "# A saved conclave run: each statement with its result.\nGET a => 1\nPUT later work => OK\n";
  await open(`#run=resume+old.kv+--dash&file=old.kv:${packed(saved)}`);
  await dashboard();
});

test("a link keeps sites, transaction names and a no vote", async () => {
  await open("#run=");
  await shows("kv>");
  await enter("CLUSTER SITES A=100 | B=50", "n3 has B");
  await enter("T2: BEGIN; INCR A; INCR B; VOTE n3 NO", "will vote no");
  await followCopiedLink();
  await shows("will vote no");
  await enter("T2: COMMIT", "T2 aborted: n3 voted no");
});

test("a link survives mail and Markdown", async () => {
  const link = nativeLink("my talk.kv", "SAY The script has arrived.\n").slice(1);
  /** @type {(fragment: string) => Promise<unknown>} */
  const decode = (fragment) => page.evaluate(async (text) => {
    /** @type {typeof import("./link.js")} */
    const { decodeLink } = await import(`./link.${document.documentElement.dataset.build}.js`);
    const { args, files } = await decodeLink(text);
    const contents = args.map((arg) => files.get(arg)).map((data) => data && new TextDecoder().decode(data));
    return args.map((arg, i) => contents[i] ?? arg);
  }, fragment);
  for (const whole of [link, "run=exercise+in-doubt+--start", "run=dash"]) {
    const variants = [".", ")", ").", "]", "%3E", ",", "**", "_", "%22"].map((mark) => whole + mark);
    variants.push(whole.replaceAll(":", "%3A"), whole.replaceAll("+", "%2B"), whole.replaceAll("&", "&amp;"),
      whole.replaceAll("&", "&amp;amp;").replaceAll(":", "%3a").replaceAll("+", "%2b") + "%20.");
    for (let at = 1; at < whole.length; at++) {
      const isInEscape = whole.slice(Math.max(at - 2, 0), at).includes("%");
      if (!isInEscape) variants.push(...["%20", "%0D%0A%3E%20"].map((gap) => whole.slice(0, at) + gap + whole.slice(at)));
    }
    const want = await decode(whole);
    for (const variant of variants) assert.deepEqual(await decode(variant).catch(String), want, variant);
  }
  assert.deepEqual(await decode("run=dash%20in-doubt"), ["dash", "in-doubt"]);
  assert.deepEqual(await decode("run=-e+SELECT%20(1%2B1);"), ["-e", "SELECT (1+1);"]);
  await assert.rejects(decode(link.replace(/.(.{8})$/, "$1")), /damaged/);
  await open("#" + link.replace("&", "&amp;").replace(/.{9}$/, "%20$&") + ").");
  await dashboard();
  await page.click("#next");
  await says("The script has arrived.");
});

test("a paste with a syntax error runs neither at the prompt nor on the dashboard", async () => {
  const paste = (/** @type {string} */ text) => page.evaluate((pasted) => {
    const clipboardData = new DataTransfer();
    clipboardData.setData("text/plain", pasted);
    document.activeElement?.dispatchEvent(new ClipboardEvent("paste", { clipboardData }));
  }, text);
  for (const link of ["#run=", "#run=dash"]) {
    await open(link);
    await shows("kv>");
    await paste("PUT a 4000\r\nSELECT ascii('\t') + 1000;\r\n");
    await shows("1009");
    await paste("DELETE a\r\nWHERE id = 1;");
    await shows("none of the paste was run");
    await shows(/line 2\b.*WHERE/);
    await enter("INCR a 321", "4321");
  }
});

test("copy and paste work with Caps Lock and on a Russian layout", async () => {
  await open("#run=");
  await shows("kv>");
  await screen().first().dblclick({ position: { x: 10, y: 5 }, force: true });
  /** @type {(key: { key: string, code: string, keyCode: number }) => Promise<boolean | undefined>} */
  const isLeftToBrowser = (key) => page.evaluate((init) =>
    document.activeElement?.dispatchEvent(new KeyboardEvent("keydown", { ...init, ctrlKey: true, cancelable: true })), key);
  assert.ok(await isLeftToBrowser({ key: "C", code: "KeyC", keyCode: 67 }));
  assert.ok(await isLeftToBrowser({ key: "м", code: "KeyV", keyCode: 86 }));
  assert.ok(!(await isLeftToBrowser({ key: "k", code: "KeyV", keyCode: 75 })), "Ctrl-K of the Dvorak layout");
  await enter("HELP KEYBOARD", "A browser keeps");
});

test("the lessons print the same bytes as in the native program", async () => {
  await open("#run=");
  await page.click("#contents");
  await page.getByRole("dialog").waitFor();
  const links = await page.locator("#entries a[href^='#run=dash+']").evaluateAll((all) => all.map(String));
  const names = links.map((link) => link.replace(/.*\+/, ""));
  assert.ok(names.length > 30);
  const output = await page.evaluate(async (args) => {
    const { build } = document.documentElement.dataset;
    const program = await (await import(`./program.${build}.js`)).program;
    const worker = new Worker(`worker.${build}.js`, { type: "module" });
    const run = { args, files: new Map() };
    worker.postMessage({ type: "start", program, run, size: { columns: 0, rows: 0 }, state: {} });
    /** @type {Uint8Array<ArrayBuffer>[]} */
    const chunks = [];
    await new Promise((resolve, reject) => {
      worker.addEventListener("error", reject);
      worker.addEventListener("message", ({ data: message }) => {
        if (message.type === "exit") resolve(null);
        if (message.type !== "output") return;
        chunks.push(message.data);
        worker.postMessage({ type: "shown", bytes: message.data.length });
      });
    });
    return new Blob(chunks).text();
  }, names);
  assert.equal(output, native(...names));
});
