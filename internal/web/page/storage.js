// What the page keeps in the browser's local storage. Each key starts with "conclave:PATH:", where PATH is
// the site's folder, because the courses on one host share a storage.
//
// The first release wrote keys that start with "conclave.", and which course wrote one is unknown. So each
// course reads such a key until it has its own, and none changes it.
//
// The name "work.SLOT" holds the work on one exercise or session, as the JSON of a StoredWork (types.d.ts),
// or "" after a new start. Every later build must open it: testdata/storage-*.json are samples.
//
// Work that a new start or other work has replaced stays in the same form, as "discarded.SLOT/TIME". Earlier builds
// kept only one, as "discarded.SLOT". "offer.SLOT" holds an OfferState.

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
  remove(/** @type {string} */ name) {
    try { localStorage.removeItem(prefix + name); } catch { /* see above */ }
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
 * Returns the work under a name, unless there is none, or a later build has written it in another format.
 * @type {(name: string) => StoredWork | undefined}
 */
function parseWork(name) {
  try {
    const work = JSON.parse(storage.get(name));
    return work.version === 1 && typeof work.files["session.kv"] === "string" ? work : undefined;
  } catch {
    return undefined;
  }
}

export const readWork = (/** @type {string} */ slot) => parseWork("work." + slot);

/** Returns the names of the replaced work in a slot, or else in all slots. */
function replacedNames(slot = "") {
  const isInSlot = (/** @type {string} */ name) => !slot || name.split("/")[0] === "discarded." + slot;
  return storage.names().filter((name) => name.startsWith("discarded.") && isInSlot(name) && storage.get(name));
}

/**
 * Removes some names, and writes others. If it throws, it has changed nothing.
 * @type {(texts: Map<string, string>, removed: string[]) => void}
 */
function writeAll(texts, removed) {
  const before = new Map([...removed, ...texts.keys()].map((name) => [prefix + name, localStorage.getItem(prefix + name)]));
  try {
    for (const name of removed) localStorage.removeItem(prefix + name);
    for (const [name, text] of texts) localStorage.setItem(prefix + name, text);
  } catch (error) {
    for (const key of before.keys()) localStorage.removeItem(key); // the old texts need the room
    for (const [key, text] of before) if (text !== null) localStorage.setItem(key, text);
    throw error;
  }
}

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
export const hasSameFiles = (a, b) => JSON.stringify(a?.files) === JSON.stringify(b?.files);

/** @type {(a: StoredWork | undefined, b: StoredWork | undefined) => boolean} */
const isSameWork = (a, b) => a?.score === b?.score && hasSameFiles(a, b);

/** @type {Map<string, Work>} by slot. It outlasts the program, so a new start loses nothing that is not stored. */
const opened = new Map();

/** The work of this tab in one slot. It never replaces what another tab has stored, without asking. */
export class Work {
  /** The user has typed something that the program has not reported yet. */
  isPending = false;
  /** @type {StoredWork | undefined} the latest state */
  latest;
  /** @type {StoredWork[]} replaced work that is not stored yet, latest first */
  #unstored = [];
  /** @type {string[]} the names of replaced work that the next write stores under another name */
  #copies = [];
  /** @type {OfferState | undefined} what this tab has set, which counts even if it could not be stored */
  #offer;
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
    this.#copies = [];
    this.#known = { text: this.latest ? this.#read() : "", work: this.latest };
  }

  /** Returns the work that has been replaced in this slot, latest first. */
  get replaced() {
    const stored = replacedNames(this.#slot).flatMap((name) => parseWork(name) ?? []);
    const all = [...this.#unstored, ...stored.sort((a, b) => (b.time ?? 0) - (a.time ?? 0))];
    return all.filter((work, i) => !hasSameFiles(work, this.latest) && i === all.findIndex((other) => hasSameFiles(work, other)));
  }

  /** @returns {OfferState} */
  get offer() {
    const stored = /** @type {OfferState} */ (storage.get("offer." + this.#slot));
    // Earlier builds stored no offer, and replaced work only at a new start.
    return this.#offer ?? (stored || (this.replaced.length > 0 ? "restarted" : ""));
  }

  set offer(state) {
    this.#offer = state;
    storage.set("offer." + this.#slot, state);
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

  /**
   * Is like update, and keeps the work that it replaces.
   * @param {StoredWork | undefined} work
   */
  replace(work) {
    const isCopy = (/** @type {string} */ name) => [work, this.latest].some((each) => each && hasSameFiles(each, parseWork(name)));
    this.#copies.push(...replacedNames(this.#slot).filter(isCopy));
    if (this.latest) {
      const { files, score } = this.latest;
      const time = Math.max(Date.now(), ...this.replaced.map((other) => (other.time ?? 0) + 1));
      this.#unstored.unshift({ version: 1, files, score, time });
    }
    this.update(work);
  }

  /** Stores the latest state, whatever the slot holds. */
  overwrite() {
    const origin = this.#slot.startsWith("link.") ? { link: this.#link, time: Date.now() } : {};
    const text = this.latest ? JSON.stringify({ ...this.latest, ...origin }) : "";
    const changes = new Map([["work." + this.#slot, text]]);
    for (const work of this.#unstored) changes.set(`discarded.${this.#slot}/${work.time}`, JSON.stringify(work));
    try {
      writeAll(changes, this.#copies);
      this.#unstored = [];
      this.#copies = [];
    } catch (error) {
      const isFull = error instanceof DOMException && error.name === "QuotaExceededError";
      if (isFull) return this.fail("its storage is full.", this.#waysToMakeRoom());
      if (text !== this.#read()) return this.fail("its storage is blocked.");
    }
    this.#known = { text, work: this.latest };
    this.#hasFailed = false;
    dismiss("storage");
  }

  /** @returns {Action[]} */
  #waysToMakeRoom() {
    if (replacedNames().length === 0 && this.#unstored.length === 0) return [];
    const run = () => {
      for (const name of replacedNames()) storage.remove(name);
      this.#unstored = [];
      this.#hasFailed = false;
      dismiss("offer");
      this.overwrite();
    };
    return [{ label: "Delete all replaced work", run, isPlain: true }];
  }

  /** @type {(reason: string, actions?: Action[]) => void} */
  fail(reason, actions = []) {
    const advice = "Before you leave, type SAVE mine.kv.";
    if (!this.#hasFailed) notify("storage", `This browser cannot keep your work: ${reason} ${advice}`, actions);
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
