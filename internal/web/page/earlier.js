// Finds and offers the work on other links. Each link has its own slot, so a corrected rubric opens empty.

import { decodeLink } from "./link.js";
import { notify } from "./notices.js";
import { hasWrites, readWork, storage } from "./storage.js";

/**
 * Returns the heading of what a link runs, and the name of its rubric or "". The heading is the rubric's first
 * comment, which need not be the page's title: without an empty comment after it, that title is the file's name.
 * @param {Run} run
 */
function nameLink({ args, files }) {
  const command = args[0] === "resume" ? args.slice(args.indexOf("--") + 1) : args;
  const file = command.map((arg) => arg.replace(/^\.\//, "")).find((arg) => files.has(arg)) ?? "";
  if (command[0] !== "exercise") return { heading: args[0] === "resume" ? "A copied session" : args.join(" "), file: "" };
  const [setup = ""] = new TextDecoder().decode(files.get(file)).split(/^\s*#\s*submission\s*(?:#.*)?$/im);
  const comment = /^#(?!!)[ \t]*(\S.*)/m.exec(setup)?.[1]?.trim();
  const heading = (comment ?? (file || command.join(" "))).replace(/^(.{80}).+/u, "$1…");
  return { heading: args[0] === "resume" ? `A copied session: ${heading}` : heading, file };
}

/** @type {(work: StoredWork) => Promise<LinkedWork>} */
async function identify(work) {
  const run = work.link ? await decodeLink(work.link).catch(() => undefined) : undefined;
  if (!run) {
    const [statement = ""] = /^(?!#|CLUSTER ).{1,40}/m.exec(work.files["session.kv"] ?? "") ?? [];
    return { work, heading: `${statement} …`, file: "", date: "", hasLink: false };
  }
  const date = new Date(work.time ?? 0).toLocaleString([], { dateStyle: "medium", timeStyle: "short" });
  return { work, ...nameLink(run), date, hasLink: true };
}

/** Returns the work on all links, latest first. */
export function workOnLinks() {
  const all = storage.names().filter((name) => name.startsWith("work.link."))
    .flatMap((name) => readWork(name.slice("work.".length)) ?? [])
    .sort((a, b) => (b.time ?? 0) - (a.time ?? 0));
  return Promise.all(all.map(identify));
}

/**
 * For a link to a rubric, returns the work that may be on an earlier version. The likeliest comes first: that with the
 * same heading, then that with the same file name, then the latest. Only the student can tell which is right.
 * @type {(slot: string, run: Run) => Promise<LinkedWork[]>}
 */
export async function findEarlierWork(slot, run) {
  if (run.args[0] !== "exercise" || !slot.startsWith("link.")) return [];
  const { heading, file } = nameLink(run);
  const likeness = (/** @type {LinkedWork} */ other) => (other.heading === heading ? 2 : 0) + (other.file === file ? 1 : 0);
  const answers = (await workOnLinks()).filter(({ work }) => work.score && hasWrites(work));
  return answers.sort((a, b) => likeness(b) - likeness(a));
}

/** Returns a text such as “Homework 1” (hw1.kv, Jan 9, 2027, 10:02 AM, 7/10 points). */
function describe(/** @type {LinkedWork} */ { work, heading, file, date }) {
  const details = [file === heading ? "" : file, date, `${work.score} points`];
  return `“${heading}” (${details.filter(Boolean).join(", ")})`;
}

/**
 * Offers to copy the first of the earlier work, or to choose another.
 * @type {(earlier: LinkedWork[], adopt: (work: StoredWork) => void) => void}
 */
export function offerEarlierWork(earlier, adopt) {
  const [likeliest, ...others] = earlier;
  if (!likeliest) return;
  notify("offer", `You have worked on another link, perhaps an earlier version: ${describe(likeliest)}.`, [
    { label: "Continue it here", run: () => adopt(likeliest.work) },
    ...(others.length > 0 ? [choiceOf(earlier, adopt)] : []),
  ]);
}

/**
 * Returns a button that lists the earlier work in the notice.
 * @type {(earlier: LinkedWork[], adopt: (work: StoredWork) => void) => Action}
 */
export function choiceOf(earlier, adopt) {
  const choices = earlier.map((each) => ({ label: describe(each), run: () => adopt(each.work) }));
  return { label: "Other work", run: () => notify("offer", "Which work do you want to continue here?", choices) };
}
