// Takes a rubric with each feature of docs/reference/grading.md through every way in which it is graded.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { after, test } from "node:test";
import { drive, launch, setting } from "./harness.js";

const { browser, base, stop } = await launch();
const scratch = mkdtempSync(join(tmpdir(), "rubric-test"));
const page = await browser.newPage();
const { shows, enter, notifies, press, says } = drive(page);
after(() => stop().finally(() => rmSync(scratch, { recursive: true })));

/** @type {(args: string[], input?: string) => string} */
const native = (args, input) => execFileSync(setting("CONCLAVE_TEST_BINARY"), args, { cwd: scratch, encoding: "utf8", input });

async function downloadSubmission() {
  const download = page.waitForEvent("download");
  await press("Download the submission");
  await (await download).saveAs(join(scratch, "download.kv"));
}

/**
 * The tasks of a rubric are worth 1, 2, 4 and so on, so a score tells which have passed. The answer fails the last.
 * files are the teacher's, and added are the student's.
 * @type {{ name: string, setup: string, prologue?: string, tasks: string[], files?: Record<string, string>,
 *   added?: Record<string, string>, answer: string }[]}
 */
const rubrics = [
  {
    name: "files",
    setup: "SOURCE parts/setup.kv\nIMPORT keys.csv\nPAUSE",
    prologue: "SOURCE parts/heal.kv",
    tasks: ["GET a => 3\nGET k => 7", "SOURCE parts/checks.kv", "# hint: Set z.\nGET z => 1"],
    files: {
      "parts/setup.kv": "SAY Setting up.\nPAUSE\nPUT a 1\nSOURCE table.kv\n",
      "parts/table.kv": "CREATE TABLE t (id INT PRIMARY KEY, coins INT);\nIMPORT rows.csv INTO t\n",
      "parts/rows.csv": "id,coins\n1,10\n",
      "parts/heal.kv": "RECOVER n2\n",
      "parts/checks.kv": "SELECT coins FROM t; => 9\n",
      "keys.csv": "key,value\nk,7\n",
    },
    answer: "INCR a 2; UPDATE t SET coins = coins - 1; KILL n2",
  },
  {
    name: "import",
    setup: "IMPORT keys.csv PREFIX old/",
    tasks: ["EVENT op=statement statement=IMPORT session=a", 'EVENT op=statement value="IMPORT keys.csv"', "GET k => 7", "GET z => 1"],
    files: { "keys.csv": "key,value\nk,7\n" },
    answer: "a: IMPORT keys.csv",
  },
  {
    name: "same-names",
    setup: "IMPORT data.csv",
    tasks: ["GET teacher => 1", "GET student => 2", "SOURCE check.kv"],
    files: { "data.csv": "key,value\nteacher,1\n", "check.kv": "GET z => 1\n" },
    added: { "data.csv": "key,value\nstudent,2\n", "check.kv": "SAY All is well.\n" },
    answer: "IMPORT data.csv",
  },
  {
    name: "patterns",
    setup: "SOURCE setup.kv",
    tasks: [
      "EVENT op=read key=bob txn=$t at=$read\nEVENT op=write key=zoe txn=$t after=$read outcome=committed",
      "NO EVENT op=write key=guest/* value!=3\nEVENT op=begin mode=pessimistic | op=begin mode=optimistic",
      "WAL n3 => txn=$t type=PREPARED\nEVENT op=commit txn=$t",
      "NODES\nNO ROW state=down",
      "EVENT op=crash node=n1",
    ],
    files: { "setup.kv": "PUT bob 5\n" },
    answer: "BEGIN; GET bob; PUT zoe 1; PUT guest/1 3; COMMIT",
  },
  {
    name: "sites",
    setup: "SOURCE setup.kv\nINVARIANT seats SUM KEYS AF226 AI314 = 3",
    prologue: "HEAL",
    tasks: ["EVENT op=abort", "NODES => node=Paris state=down", "RECOVER Paris\nGET AF226 => 2", "GET AI314 => 0"],
    files: { "setup.kv": "CLUSTER SITES hq: | Paris: AF226=2 | Delhi: AI314=1\n" },
    answer: "VOTE Delhi NO; BEGIN; INCR AF226; INCR AI314 -1; COMMIT\nKILL Paris",
  },
  {
    name: "saved",
    setup: "# A saved conclave run: each statement with its result.\nCLUSTER NODES 3 SEED 1 SPLIT j s => OK\n" +
      "MSET alice on bob on => OK\nSET isolation snapshot => OK",
    tasks: ["CHECK SERIALIZABLE => txn=$t\nEVENT op=write key=alice txn=$t", "GET bob => on"],
    answer: "a: BEGIN; SCAN; b: BEGIN; SCAN; PUT bob off; COMMIT; a: PUT alice off; COMMIT",
  },
];

for (const { name, setup, prologue = "", tasks, files = {}, added, answer } of rubrics) {
  test(`the rubric "${name}" gives one score in grade, in exercise, on the site, and for the download`, async () => {
    const rubric = `${name}.kv`;
    const marked = tasks.map((task, i) => `# task (${2 ** i} points): number ${i + 1}\n${task}\n`);
    const text = `${setup}\n# submission\n${prologue}\n${marked.join("")}`;
    // Gradescope takes a folder with exactly one script.
    const handedIn = Object.entries(added ?? {}).filter(([file]) => !file.endsWith(".kv")).concat([["answer.kv", answer + "\n"]])
      .map(([file, content]) => /** @type {const} */ ([`${name}/jo/${file}`, content]));
    for (const [file, content] of [...Object.entries({ ...files, [rubric]: text }), ...handedIn]) {
      mkdirSync(dirname(join(scratch, file)), { recursive: true });
      writeFileSync(join(scratch, file), content);
    }
    const grade = (/** @type {string} */ path, flag = "--json") => JSON.parse(native(["grade", "--rubric", rubric, flag, path])).score;
    const [score, maxScore] = [2 ** (tasks.length - 1) - 1, 2 ** tasks.length - 1];

    assert.equal(grade(`${name}/jo`, "--gradescope"), score);
    const typed = added ? `SOURCE ${name}/jo/answer.kv` : answer;
    assert.match(native(["exercise", rubric, "--start"], `${typed}\nSCORE\n`), new RegExp(`\\b${score}\\s+${maxScore}\\s+total`));

    await page.goto(native(["link", rubric, ...Object.keys(files), "--base", base]).trim());
    await says(new RegExp(`Points: \\d+ of ${maxScore}$`));
    await shows("kv>");
    if (added) {
      await page.setInputFiles("#files", Object.entries(added).map(([file, content]) =>
        ({ name: file, mimeType: "text/plain", buffer: Buffer.from(content) })));
      await notifies("Added");
    }
    await enter(`${answer}\nSELECT 6 * 7000;`, "42000");
    await says(`Points: ${score} of ${maxScore}`);
    await page.waitForFunction((link) => Object.values(localStorage).some((work) => work.includes(link) && work.includes("7000")), rubric);
    await page.reload();
    await says(`Points: ${score} of ${maxScore}`);
    await downloadSubmission();
    assert.equal(grade("download.kv"), score);
  });
}

test("a download is graded on a set-up that has been corrected since", async () => {
  const rubric = (/** @type {number} */ coins) =>
    writeFileSync(join(scratch, "bob.kv"), `PUT bob ${coins}\n# submission\n# task (3 points): 5 more\nGET bob => ${coins + 5}\n`);
  rubric(10);
  await page.goto(native(["link", "bob.kv", "--base", base]).trim());
  await says("Points: 0 of 3");
  await shows("kv>");
  await enter("INCR bob 5", "committed");
  await says("Points: 3 of 3");
  await downloadSubmission();
  rubric(20);
  assert.equal(JSON.parse(native(["grade", "--rubric", "bob.kv", "--json", "download.kv"])).score, 3);
});

test("a link imports a file in UTF-16 as the program does", async () => {
  writeFileSync(join(scratch, "u.csv"), Buffer.from("\ufeffid,name\r\n1,Zoë\r\n2,Åke\r\n", "utf16le"));
  writeFileSync(join(scratch, "u.kv"),
    "IMPORT u.csv INTO t ENCODING utf-16\n# submission\n# task (5 points): rows\nSELECT name FROM t WHERE id = 1; => Zoë\n");
  await page.goto(native(["link", "u.kv", "u.csv", "--base", base]).trim());
  await says("Points: 5 of 5");
});
