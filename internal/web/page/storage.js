// What the page keeps in the browser's local storage. Each key starts with "conclave:PATH:", where PATH is
// the site's folder, because the courses on one host share a storage.
//
// The first release wrote keys that start with "conclave.", and which course wrote one is unknown. So each
// course reads such a key until it has its own, and none changes it.
//
// The name "work.SLOT" holds the work on one exercise or session, as the JSON of a StoredWork (types.d.ts),
// or "" after a new start. Every later build must open it: testdata/storage-*.json are samples.
// "discarded.SLOT" holds the work before that new start in the same form, for Undo, until the next write.

import { dismiss, notify } from "./notices.js";

const prefix = `conclave:${new URL(".", import.meta.url).pathname}:`;
const sharedPrefix = "conclave.";

/** The settings and the history. If storage is disabled or full, the page forgets them at a reload. */
export const storage = {
  get(/** @type {string} */ name) {
    try { return localStorage.getItem(prefix + name) ?? localStorage.getItem(sharedPrefix + name) ?? ""; } catch { return ""; }
  },
  set(/** @type {string} */ name, /** @type {string} */ text) {
    try { localStorage.setItem(prefix + name, text); } catch { /* see above */ }
  },
  names() {
    const nameOf = (/** @type {string} */ key) =>
      [prefix, sharedPrefix].filter((start) => key.startsWith(start)).map((start) => key.slice(start.length));
    try { return [...new Set(Object.keys(localStorage).flatMap(nameOf))]; } catch { return []; }
  },
};

/** The step and the answers in each lesson of this tab, by its link's fragment. testdata/places-1.json is a sample. */
export const places = {
  get(/** @type {string} */ fragment) {
    try { return sessionStorage.getItem(prefix + fragment) ?? ""; } catch { return ""; }
  },
  set(/** @type {string} */ fragment, /** @type {Lesson} */ { step, answers }) {
    try { sessionStorage.setItem(prefix + fragment, JSON.stringify({ step, answers })); } catch { /* see above */ }
  },
};

/**
 * Returns the work in a slot, unless there is none, or a later build has written it in another format.
 * @param {string} slot
 * @param {"work" | "discarded"} kind
 * @returns {StoredWork | undefined}
 */
export function readWork(slot, kind = "work") {
  try {
    const work = JSON.parse(storage.get(`${kind}.${slot}`));
    return work.version === 1 && typeof work.files["session.kv"] === "string" ? work : undefined;
  } catch {
    return undefined;
  }
}

/** Reports whether there is work with a statement that changes something. */
export const hasWrites = (/** @type {StoredWork | undefined} */ work) => work !== undefined && !work.onlyReads;

/**
 * Returns the slot for the work on what a link runs, or "" for a lesson or a command, which have none.
 * @type {(run: Run, site: Site) => string}
 */
export function slotOf({ args, files }, site) {
  const line = args.join(" ");
  if (line === "" || line === "dash") return "session";
  const exercise = files.size === 0 ? exerciseOf(args, site) : undefined;
  if (exercise) return "exercise." + exercise.name;
  const hasOnlyFlags = /^(dash)?( ?--[a-z-]+([= ][^-\s]\S*)?)+$/.test(line);
  if (!hasOnlyFlags && args[0] !== "resume" && !args.includes("--start")) return "";
  let hash = 0x811c9dc5; // FNV-1a
  for (const bytes of [new TextEncoder().encode(line), ...files.values()]) {
    for (const byte of bytes) hash = Math.imul(hash ^ byte, 0x01000193);
  }
  return "link." + (hash >>> 0).toString(16);
}

/** @type {(args: string[], site: Site) => Entry | undefined} */
export function exerciseOf(args, { exercises }) {
  const name = /^exercise (\S+)$/.exec(args.filter((arg) => arg !== "--start").join(" "))?.[1]?.toLowerCase();
  return args.includes("--start") ? exercises.find((e) => e.name === name || `${e.number}` === name) : undefined;
}

/** @type {(a: StoredWork | undefined, b: StoredWork | undefined) => boolean} */
const isSameWork = (a, b) => a?.score === b?.score && JSON.stringify(a?.files) === JSON.stringify(b?.files);

/** @type {Map<string, Work>} by slot. It outlasts the program, so a new start loses nothing that is not stored. */
const opened = new Map();

/** The work of this tab in one slot. It never replaces what another tab has stored, without asking. */
export class Work {
  /** The user has typed something that the program has not reported yet. */
  isPending = false;
  /** @type {StoredWork | undefined} the latest state */
  latest;
  /** @type {StoredWork | undefined} the work before a new start, for Undo, until the next write */
  discarded;
  /** What the slot held when this tab last read or wrote it: its text, and its work. */
  #known = { text: "", work: /** @type {StoredWork | undefined} */ (undefined) };
  #hasFailed = false;
  #slot;
  #link = "";
  #reopen;

  /**
   * Returns the work in a slot: what is stored, or else the state that this tab could not store.
   * @param {string} slot
   * @param {string} link the fragment that opens the slot
   * @param {() => void} reopen starts the program again on what is stored
   */
  static open(slot, link, reopen) {
    const work = opened.get(slot) ?? new Work(slot, reopen);
    opened.set(slot, work);
    work.#link = link;
    work.isPending = false;
    const isUnstored = work.#hasFailed && !isSameWork(work.latest, work.#known.work);
    work.#hasFailed = false;
    if (isUnstored) work.update(work.latest);
    else work.#load();
    return work;
  }

  /**
   * @param {string} slot
   * @param {() => void} reopen
   */
  constructor(slot, reopen) {
    this.#slot = slot;
    this.#reopen = reopen;
  }

  #read() { return storage.get("work." + this.#slot); }

  #load() {
    this.latest = readWork(this.#slot);
    if (this.#read() !== this.#known.text) this.discarded = undefined; // another tab may have written since
    this.discarded ??= readWork(this.#slot, "discarded");
    this.#known = { text: this.latest ? this.#read() : "", work: this.latest };
  }

  /** Reports whether closing the page would lose something. */
  get isAtRisk() { return this.isPending || this.#hasFailed; }

  /** @param {StoredWork | undefined} work undefined for none */
  update(work) {
    this.latest = work;
    if (isSameWork(work, this.#known.work) && !this.#hasFailed) return;
    if (this.checkOtherTabs()) this.#hasFailed = true;
    else this.overwrite();
  }

  /** Empties the slot, and keeps its work in discarded. Starting again without a write keeps the work of the first time. */
  discard() {
    this.discarded ??= this.latest;
    this.update(undefined);
  }

  /**
   * Is like update, and ends the chance to undo a new start.
   * @param {StoredWork | undefined} work
   */
  replace(work) {
    this.discarded = undefined;
    this.update(work);
  }

  /** Stores the latest state, whatever the slot holds. */
  overwrite() {
    const origin = this.#slot.startsWith("link.") ? { link: this.#link, time: Date.now() } : {};
    const text = this.latest ? JSON.stringify({ ...this.latest, ...origin }) : "";
    try {
      localStorage.setItem(`${prefix}work.${this.#slot}`, text);
    } catch (error) {
      const isFull = error instanceof DOMException && error.name === "QuotaExceededError";
      if (text !== this.#read()) return this.fail(`its storage is ${isFull ? "full" : "blocked"}.`);
    }
    const discarded = this.discarded ? JSON.stringify(this.discarded) : "";
    if (discarded !== storage.get("discarded." + this.#slot)) storage.set("discarded." + this.#slot, discarded);
    this.#known = { text, work: this.latest };
    this.#hasFailed = false;
    dismiss("storage");
  }

  /** @param {string} reason */
  fail(reason) {
    if (!this.#hasFailed) notify("storage", `This browser cannot keep your work: ${reason} Before you leave, type SAVE mine.kv.`);
    this.#hasFailed = true;
  }

  /** Reports whether another tab has changed the slot, and if so lets the user choose a version. */
  checkOtherTabs() {
    if (this.#read() === this.#known.text) return false;
    notify("storage", "This work has changed in another tab. Until you choose, nothing from this tab is kept.", [
      { label: "Open the other tab's work", run: () => { this.#load(); this.#reopen(); } },
      { label: "Keep this tab's work", run: () => this.overwrite() },
    ]);
    return true;
  }
}
