// Runs the program once. It provides what an operating system would: files and a terminal driver.

import "./wasm_exec.js";
import { constants, FileSystem } from "./files.js";

/** @type {(message: FromWorker) => void} */
const post = (message) => postMessage(message);
const encoder = new TextEncoder();

// The page stores the files in this folder. Its name is random, so that a link cannot write there.
const stateFolder = `.state-${crypto.getRandomValues(new BigUint64Array(1))}/`;
// A rubric reads its files in this folder, so that a file of the student cannot replace one of them.
const originalFolder = `.original-${crypto.getRandomValues(new BigUint64Array(1))}/`;
const files = new FileSystem((name, data) => {
  if (name.startsWith(stateFolder)) {
    post({ type: "state", name: name.slice(stateFolder.length), text: new TextDecoder().decode(data) });
  } else {
    post({ type: "file", name, data });
  }
});

/**
 * The user's files that have the names of the link's. They are added when the program first reads input, so that
 * it opens the link's own script or rubric.
 * @type {Files}
 */
let pendingFiles = new Map();

let typeahead = "";
/** @type {(() => void) | undefined} completes a read that waits for input */
let finishRead;
/** @type {"" | "script" | "work"} what is being saved. Input waits, so that the session stays as it is. */
let saving = "";

// Storing the work replays the session, so it waits for a pause in the input and output. After Enter
// it starts at once, and a result then appears only when its statement is stored, or after longestHold.
const pauseBeforeStoring = 300; // in milliseconds
let longestHold = 100;
let keepsWork = false;
let isExercise = false; // it is graded before any input
let hasEntered = false;
/** @type {ReturnType<typeof setTimeout> | undefined} */
let storeTimer;
/** @type {Uint8Array[]} */
const heldOutput = [];

// Writes block while the page is this far behind, so that it stays responsive.
const maxUnshownBytes = 64 << 10;
let unshownBytes = 0;
/** @type {(() => void)[]} */
const blockedWrites = [];

/** The global object that the Go code uses. Go replaces the functions after send. */
const conclave = {
  columns: 0,
  rows: 0,
  isRaw: false, // Ctrl-C is input, not a signal
  isLight: false,
  /** @type {string | undefined} the stored script, if the page keeps the work */
  work: undefined,
  place: "", // JSON
  originalFolder,
  isWelcome: false,
  reducesMotion: false,
  pending: () => typeahead.length,
  hasInput: false, // until then there is nothing new to store
  send: post,
  stay() {},
  /** @type {(name: string, text: string) => void} */
  act() {},
  /** @type {(file: string, done: (error: string) => void) => void} */
  saveAs: (_file, done) => done(""),
  /** @param {(isDone: boolean) => void} done */
  store: (done) => done(false),
  cancelStore() {},
  interrupt() {},
  resized() {},
  /** @param {(files: Record<string, string> | null, error: string) => void} done */
  save: (done) => done(null, ""),
};

/** @type {(into: Uint8Array, done: Done) => void} */
function readInput(into, done) {
  for (const [name, data] of pendingFiles) files.add(name, data);
  pendingFiles.clear();
  if (typeahead === "" || saving) {
    finishRead = () => readInput(into, done);
    return;
  }
  const { read, written } = encoder.encodeInto(typeahead, into);
  typeahead = typeahead.slice(read);
  finishRead = undefined;
  done(null, written);
}

/** @param {Uint8Array} data */
function writeOutput(data) {
  unshownBytes += data.length;
  heldOutput.push(data.slice()); // data may be a view of all of Go's memory
  if (!hasEntered) showOutput();
  else if (heldOutput.length === 1) setTimeout(storeAndShow); // runs when the program waits
  scheduleStore();
}

function showOutput() {
  for (const data of heldOutput.splice(0)) post({ type: "output", data });
}

function storeAndShow() {
  store(); // it returns early if it takes long
  if (saving) setTimeout(showOutput, longestHold);
  else showOutput();
}

function scheduleStore() {
  clearTimeout(storeTimer);
  if (keepsWork && (conclave.hasInput || isExercise)) storeTimer = setTimeout(store, pauseBeforeStoring);
}

/** Has the program report its work, unless a statement is running or more input waits. */
function store() {
  if (saving || blockedWrites.length > 0) return scheduleStore();
  saving = "work";
  conclave.store((isDone) => {
    if (isDone && typeahead === "") {
      hasEntered = false;
      post({ type: "stored" });
    }
    if (!isDone) scheduleStore();
    showOutput();
    resumeInput();
  });
}

function resumeInput() {
  saving = "";
  setTimeout(() => finishRead?.());
}

/** Replaces the functions of Go's default fs object, which all fail. */
function installFileSystem() {
  /** @type {Record<string, any>} */
  const fs = Reflect.get(globalThis, "fs");
  for (const name of Object.keys(fs).filter((key) => key in files)) {
    fs[name] = (/** @type {any[]} */ ...args) => {
      /** @type {Done} */
      const done = args.pop();
      if (name === "read" && args[0] === 0) return readInput(args[1], done);
      if (name === "write" && args[0] <= 2) {
        writeOutput(args[1]);
        const finish = () => done(null, args[1].length);
        return unshownBytes > maxUnshownBytes ? blockedWrites.push(finish) : finish();
      }
      let result;
      try {
        result = Reflect.get(files, name).apply(files, args);
      } catch (error) {
        return done(/** @type {Error} */ (error));
      }
      return done(null, result);
    };
  }
  fs.constants = constants;
  fs.writeSync = (/** @type {number} */ _fd, /** @type {Uint8Array} */ data) => writeOutput(data);
  Reflect.get(globalThis, "process").cwd = () => "/";
}

/** @param {ToWorker & { type: "start" }} message */
function start({ program, run, linkFiles, ownFiles, size, state, work, place = "", isWelcome, reducesMotion }) {
  pendingFiles = ownFiles ?? new Map();
  for (const [name, data] of run.files) {
    files.add(name, data);
    files.add(originalFolder + name, data);
  }
  for (const [name, text] of Object.entries(state)) files.add(stateFolder + name, encoder.encode(text));
  installFileSystem();
  keepsWork = work !== undefined;
  isExercise = run.args.includes("--start");
  if (isExercise) longestHold = 2000; // an exercise is short, unless the device is slow
  const link = JSON.stringify({ files: linkFiles, format: run.format });
  Object.assign(globalThis, { conclave: Object.assign(conclave, size, { link, work, place, isWelcome, reducesMotion }) });
  const go = new Go();
  go.argv = ["conclave", ...run.args];
  go.env = {
    TERM: "xterm-256color", COLORTERM: "truecolor", HOME: "/", GOGC: "400", GOMEMLIMIT: "1GiB",
    CONCLAVE_HISTORY: `/${stateFolder}history`,
  };
  go.exit = (code) => {
    showOutput();
    post({ type: "exit", code });
    close();
  };
  go.run(new WebAssembly.Instance(program, go.importObject)).catch(reportError);
}

/** @param {string} text */
function receiveInput(text) {
  conclave.hasInput = true;
  hasEntered ||= keepsWork && text.includes("\r");
  scheduleStore();
  // The user must not wait for the work to be stored.
  if (saving === "work") conclave.cancelStore();
  if (text === "\x03" && !conclave.isRaw) {
    typeahead = "";
    conclave.interrupt();
  } else {
    typeahead += text;
    finishRead?.();
  }
}

/** Runs a function as soon as nothing is being saved. */
function afterSaving(/** @type {() => void} */ run) {
  if (saving) setTimeout(afterSaving, pauseBeforeStoring, run);
  else run();
}

/** @param {string} file */
function saveAs(file) {
  saving = "script";
  conclave.saveAs(file, (error) => {
    if (error) post({ type: "problem", text: `There is no ${file}: ${error}` });
    resumeInput();
  });
}

function save() {
  saving = "script";
  conclave.save((saved, error) => {
    post({ type: "saved", files: saved ?? {}, error });
    resumeInput();
  });
}

addEventListener("message", (/** @type {MessageEvent<ToWorker>} */ { data: message }) => {
  switch (message.type) {
    case "start":
      return start(message);
    case "input":
      return receiveInput(message.text);
    case "shown":
      unshownBytes -= message.bytes;
      return unshownBytes <= maxUnshownBytes && blockedWrites.splice(0).forEach((finish) => finish());
    case "resize":
      return Object.assign(conclave, message.size).resized();
    case "file":
      pendingFiles.delete(message.name);
      return files.add(message.name, message.data);
    case "save":
      return afterSaving(save);
    case "saveAs":
      return afterSaving(() => saveAs(message.file));
    case "action":
      conclave.hasInput = true;
      return afterSaving(() => conclave.act(message.name, message.text));
    case "store":
      return store();
    case "stay":
      return conclave.stay();
    case "theme":
      return (conclave.isLight = message.isLight);
  }
});
