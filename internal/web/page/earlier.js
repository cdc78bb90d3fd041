// Finds and offers other work: what the user has replaced, and the work on other links. Each link has its own slot,
// so a corrected rubric opens empty.

import { decodeLink } from "./link.js";
import { notify } from "./notices.js";
import { hasSameFiles, readWork, storage } from "./storage.js";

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

/** Returns the start of a script's first or last statement, which names work that has no heading. */
function excerpt(/** @type {StoredWork} */ work, /** @type {0 | -1} */ position) {
  const statements = work.files["session.kv"]?.match(/^(?!#|CLUSTER |AUTO |STEP ).{1,40}/gm) ?? [];
  return statements.at(position)?.replace(/ =>.*/, "") ?? "";
}

const dateOf = (/** @type {StoredWork} */ { time }) =>
  (time ? new Date(time).toLocaleString([], { dateStyle: "medium", timeStyle: "short" }) : "");

/** @type {(work: StoredWork) => Promise<LinkedWork>} */
async function identify(work) {
  const run = work.link ? await decodeLink(work.link).catch(() => undefined) : undefined;
  if (!run) return { work, heading: `${excerpt(work, 0)} …`, file: "", date: "", hasLink: false };
  return { work, ...nameLink(run), date: dateOf(work), hasLink: true };
}

/** Returns the work on all links, latest first, except for that in one slot. */
export function workOnLinks(exceptSlot = "") {
  const all = storage.names().filter((name) => name.startsWith("work.link.") && name !== "work." + exceptSlot)
    .flatMap((name) => readWork(name.slice("work.".length)) ?? [])
    .sort((a, b) => (b.time ?? 0) - (a.time ?? 0));
  return Promise.all(all.map(identify));
}

/** @typedef {LinkedWork & { likeness: number }} EarlierWork likeness is 0 unless the heading or the file's name is the same */

/**
 * For a link to a rubric, returns the work that may be on an earlier version. The likeliest comes first: that with the
 * same heading, then that with the same file name, then the latest. Only the student can tell which is right.
 * @type {(slot: string, run: Run) => Promise<EarlierWork[]>}
 */
export async function findEarlierWork(slot, run) {
  if (run.args[0] !== "exercise" || !slot.startsWith("link.")) return [];
  const { heading, file } = nameLink(run);
  const likenessOf = (/** @type {LinkedWork} */ other) => (other.heading === heading ? 2 : 0) + (file && other.file === file ? 1 : 0);
  const answers = (await workOnLinks(slot)).filter(({ work }) => work.score);
  return answers.map((other) => ({ ...other, likeness: likenessOf(other) })).sort((a, b) => b.likeness - a.likeness);
}

/** Returns a text such as “Homework 1” (hw1.kv, Jan 9, 2027, 10:02 AM, 7/10 points). */
function describe(/** @type {LinkedWork} */ { work, heading, file, date }) {
  const details = [file === heading ? "" : file, date, work.score && `${work.score} points`].filter(Boolean);
  return details.length > 0 ? `“${heading}” (${details.join(", ")})` : `“${heading}”`;
}

/** The work that can take the place of that in a slot. */
export class Alternatives {
  #work;
  #earlier;
  #adopt;

  /**
   * @param {import("./storage.js").Work} work
   * @param {EarlierWork[]} earlier
   * @param {(other: StoredWork) => void} adopt starts again with other work
   */
  constructor(work, earlier, adopt) {
    this.#work = work;
    this.#earlier = earlier;
    this.#adopt = adopt;
  }

  get #onOtherLinks() { return this.#earlier.filter(({ work }) => !hasSameFiles(work, this.#work.latest)); }

  /** Returns a button for each alternative. */
  get choices() {
    const linked = this.#onOtherLinks;
    const replaced = this.#work.replaced.filter((work) => !linked.some((other) => hasSameFiles(work, other.work)))
      .map((work) => ({ work, heading: `… ${excerpt(work, -1)}`, file: "", date: dateOf(work), hasLink: false }));
    return [...replaced, ...linked].map((each) => ({ label: describe(each), run: () => this.#adopt(each.work), isPlain: true }));
  }

  /** Lists the alternatives in the notice. */
  list() { notify("offer", "Which work do you want to continue here?", this.choices); }

  /** Shows the offer that the user has neither taken nor closed, and reports whether there is one. */
  offer() {
    const { offer: state, replaced: [replaced] } = this.#work;
    const [likeliest] = this.#onOtherLinks;
    const others = this.choices.length > 1 ? [{ label: "Other work", run: () => this.list() }] : [];
    if (state === "closed") return false;
    if (replaced) {
      const report = state === "restarted" ? "You have started again." : "That work has replaced what was here.";
      notify("offer", report, [{ label: "Undo", run: () => this.#adopt(replaced) }, ...others]);
    } else if (likeliest) {
      const isSimilar = likeliest.likeness > 0;
      const adoption = { label: "Continue it here", run: () => this.#adopt(likeliest.work), isPlain: !isSimilar };
      const guess = isSimilar ? ", perhaps an earlier version" : "";
      notify("offer", `You have worked on another link${guess}: ${describe(likeliest)}.`, [adoption, ...others]);
    }
    return Boolean(replaced ?? likeliest);
  }
}
