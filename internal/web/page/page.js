// The page: a terminal, a bar, and a worker that runs the program. A link is a stranger's input, so
// text reaches the DOM only as textContent or as a value.

import { FitAddon } from "./addon-fit.js";
import { Unicode11Addon } from "./addon-unicode11.js";
import { decodeLink, encodeLink } from "./link.js";
import { program, site } from "./program.js";
import { Terminal } from "./xterm.js";

/** @type {<T extends HTMLElement>(id: string, type: new () => T) => T} */
function element(id, type) {
  const found = document.getElementById(id);
  if (!(found instanceof type)) throw new Error(`index.html lacks #${id}`);
  return found;
}

const button = (/** @type {string} */ id) => element(id, HTMLButtonElement);
const lessonMenu = element("lessons", HTMLSelectElement);
const linkField = element("link", HTMLInputElement);

// Local storage throws if it is disabled or full. The page then forgets at a reload.
const storage = {
  get(/** @type {string} */ name) {
    try { return localStorage.getItem("conclave." + name) ?? ""; } catch { return ""; }
  },
  set(/** @type {string} */ name, /** @type {string} */ text) {
    try { localStorage.setItem("conclave." + name, text); } catch { /* see above */ }
  },
};

const terminal = new Terminal({
  allowProposedApi: true, // for the widths of emoji
  convertEol: true,
  scrollback: 5000,
  fontFamily: '"Cascadia Mono", Menlo, "DejaVu Sans Mono", Consolas, monospace',
  // By default, 80 columns fit even on a narrow screen.
  fontSize: Number(storage.get("fontSize")) || Math.max(7, Math.min(16, Math.floor((innerWidth - 24) / 49))),
  theme: {
    background: "#14161b", foreground: "#dde1e8",
    red: "#f2777a", green: "#7ecb7e", yellow: "#e5b455", cyan: "#5fc7d4",
  },
});
const fit = new FitAddon();

/** @type {Worker | undefined} the running program */
let worker;
/** @type {Files} dropped and saved files, which a new start keeps */
const userFiles = new Map();
/** @type {Run | undefined} the running exercise, with the files that its rubric may need */
let exercise;
/** The number of downloads that may still start. A key allows as many as one statement needs. */
let downloadsAllowed = 0;

/** @param {ToWorker} message */
const send = (message) => worker?.postMessage(message);
const size = () => ({ columns: terminal.cols, rows: terminal.rows });
const isDashboard = () => terminal.buffer.active.type === "alternate";
const finishedLessons = () => storage.get("history.lessons").split("\n").filter(Boolean);

/**
 * Shows a message below the terminal, or hides it if the text is empty.
 * @param {string} text
 * @param {{ label: string, run: () => void }} [action]
 */
function notify(text, action) {
  element("notice", HTMLElement).hidden = text === "";
  element("message", HTMLElement).textContent = text;
  linkField.hidden = true;
  Object.assign(button("action"), { hidden: !action, textContent: action?.label, onclick: action?.run });
}

/** @param {unknown} error */
const messageOf = (error) => (error instanceof Error ? error.message : String(error));

/** @param {Site} site */
function listLessons({ courses }) {
  for (const course of courses) {
    const group = Object.assign(document.createElement("optgroup"), { label: course.name });
    for (const { number, name, title } of course.lessons) {
      group.appendChild(new Option(`${number} ${name}: ${title}`, name)).dataset.number = `${number}`;
    }
    lessonMenu.append(group);
  }
  markFinishedLessons();
}

function markFinishedLessons() {
  const finished = finishedLessons();
  for (const option of lessonMenu.options) {
    option.text = option.text.replace(/^(✓ )?/, finished.includes(option.value) ? "✓ " : "");
  }
}

/** Stops the running program, and starts what the page's address asks for. */
async function start() {
  worker?.terminate();
  const started = (worker = new Worker("worker.js", { type: "module" }));
  started.onerror = (event) => end(`conclave has failed: ${event.message ?? "worker.js did not load"}`);
  downloadsAllowed = 0;
  notify("");
  terminal.write("\x1bc"); // a reset, after the output that is still queued
  let offer = offers.prompt;
  try {
    const run = await decodeLink(location.hash.slice(1));
    offer = offers.reload;
    const compiled = await program;
    if (worker !== started) return;
    const lesson = /^(?:dash|lesson) (.*)/.exec(run.args.join(" "))?.[1];
    const option = [...lessonMenu.options].find((o) => o.value === lesson || o.dataset.number === `${lesson}`);
    lessonMenu.value = option?.value ?? "";
    started.onmessage = ({ data }) => worker === started && receive(data);
    const command = run.args.slice(run.args[0] === "resume" ? run.args.indexOf("--") + 1 : 0);
    exercise = command.includes("--start") ? { args: command, files: run.files } : undefined;
    run.files = new Map([...userFiles, ...run.files]);
    const state = Object.fromEntries(["history", "history.lessons"].map((name) => [name, storage.get(name)]));
    fit.fit();
    send({ type: "start", program: compiled, run, size: size(), state });
    // A tablet would cover the dashboard with its keyboard.
    if (!matchMedia("(pointer: coarse)").matches) terminal.focus();
  } catch (error) {
    if (worker === started) end(messageOf(error), offer);
  }
}

const offers = {
  restart: { label: "Start again", run: () => { void start(); } },
  reload: { label: "Reload", run: () => location.reload() },
  prompt: { label: "Open the prompt", run: () => location.assign(location.pathname + location.search) },
};

/**
 * Offers a new start after the program has ended, or could not start.
 * @param {string} reason
 */
function end(reason, offer = offers.restart) {
  worker?.terminate();
  worker = undefined;
  element("loading", HTMLElement).hidden = true;
  notify(reason, offer);
  button("action").focus();
}

/** @param {string} fragment */
function open(fragment) {
  if (location.hash.slice(1) !== fragment) history.pushState(null, "", "#" + fragment);
  void start();
}

/** @param {FromWorker} message */
function receive(message) {
  switch (message.type) {
    case "output": {
      const writer = worker;
      element("loading", HTMLElement).hidden = true;
      return terminal.write(message.data, () => {
        if (worker === writer) send({ type: "shown", bytes: message.data.length });
      });
    }
    case "file":
      userFiles.set(message.name, message.data);
      return offerDownload(message.name.replace(/.*\//, ""), message.data);
    case "state":
      if (message.name === "history") return storage.set(message.name, message.text);
      // Another tab may have finished other lessons.
      storage.set(message.name, [...new Set([...finishedLessons(), ...message.text.split("\n")])].join("\n"));
      return markFinishedLessons();
    case "saved":
      return copyLink(message).catch((error) => notify(messageOf(error)));
    case "exit":
      if (message.code === 2) return end("conclave has ended: it could not run this link.", offers.prompt);
      return end(message.code === 0 ? "conclave has ended." : `conclave has ended with exit code ${message.code}.`);
  }
}

/**
 * Downloads a file that the program has written. A link's script can write files too, so this asks
 * first unless a key was pressed and the file is of a kind that conclave makes.
 * @type {(name: string, data: Uint8Array<ArrayBuffer>) => void}
 */
function offerDownload(name, data) {
  const download = () => {
    const href = URL.createObjectURL(new Blob([data], { type: "application/octet-stream" }));
    Object.assign(document.createElement("a"), { href, download: name }).click();
    setTimeout(() => URL.revokeObjectURL(href), 60_000);
  };
  if (/\.(kv|svg|txt|csv|jsonl?|edn)$/i.test(name) && downloadsAllowed-- > 0) download();
  else notify("conclave has written a file.", { label: `Download ${name}`, run: download });
}

/** @param {FromWorker & { type: "saved" }} saved */
async function copyLink({ files, error }) {
  if (error) return notify(`There is no link: ${error}`);
  const url = new URL(location.href); // serves for a session without statements
  if (Object.keys(files).length > 0) {
    const run = { args: ["resume", "session.kv"], files: new Map(exercise?.files) };
    if (isDashboard()) run.args.push("--dash");
    if (exercise) run.args.push("--", ...exercise.args);
    for (const [name, text] of Object.entries(files)) run.files.set(name, new TextEncoder().encode(text));
    url.hash = await encodeLink(run);
  }
  // A page that is not served over HTTPS has no clipboard.
  const isCopied = await navigator.clipboard?.writeText(url.href).then(() => true, () => false);
  notify(isCopied ? "The link to this session is copied." : "Copy this link to the session:");
  Object.assign(linkField, { hidden: false, value: url.href });
  if (!isCopied) linkField.select();
}

/** @param {File[]} dropped */
async function addFiles(dropped) {
  const remarks = [];
  for (const file of dropped) {
    const { name } = file;
    const buffer = file.size <= 64e6 && (await file.arrayBuffer().catch(() => null)); // fails for a folder
    if (!buffer) {
      remarks.push(`${name} is not a file of at most 64 MB.`);
      continue;
    }
    const data = new Uint8Array(buffer);
    userFiles.set(name, data);
    send({ type: "file", name, data });
    const quoted = /^[\w.-]+$/.test(name) ? name : JSON.stringify(name);
    remarks.push(`Added ${name}. Try: ${/\.[ct]sv$/i.test(name) ? "IMPORT" : "SOURCE"} ${quoted}`);
  }
  notify(remarks.join(" "));
  terminal.focus();
}

/** @param {number} step */
function changeFontSize(step) {
  terminal.options.fontSize = Math.max(7, Math.min(48, (terminal.options.fontSize ?? 16) + step));
  storage.set("fontSize", String(terminal.options.fontSize));
  fit.fit();
}

/**
 * Reports whether a key is for the terminal. The browser keeps copy, paste and reload, and at the
 * prompt Shift-Tab leads to the bar.
 * @param {KeyboardEvent} event
 */
function isForTerminal({ key, ctrlKey, shiftKey }) {
  const isClipboard = ctrlKey && (key.toLowerCase() === "v" || (key === "c" && terminal.hasSelection()));
  if (isClipboard) setTimeout(() => terminal.clearSelection()); // the next Ctrl-C interrupts
  return !(isClipboard || /^F\d+$/.test(key) || (key === "Tab" && shiftKey && !isDashboard()));
}

/**
 * A screen reader can always read the rows. Announcing new output is optional, because xterm.js
 * then needs three times as long to draw.
 * @param {boolean} isOn
 */
function announceOutput(isOn) {
  terminal.options.screenReaderMode = isOn;
  document.querySelector(".xterm-rows")?.setAttribute("aria-hidden", `${isOn}`); // that mode has its own rows
  button("announce").setAttribute("aria-pressed", `${isOn}`);
  storage.set("announce", isOn ? "on" : "");
}

/** @param {string} keys */
function press(keys) {
  downloadsAllowed = 2;
  terminal.input(keys);
}

Terminal.strings.promptLabel = "Terminal. The button before it makes a screen reader announce the output.";
terminal.loadAddon(fit);
terminal.loadAddon(new Unicode11Addon());
terminal.unicode.activeVersion = "11";
terminal.open(element("terminal", HTMLElement));
announceOutput(storage.get("announce") === "on");
terminal.parser.registerOscHandler(8, () => true); // no hyperlinks
terminal.attachCustomKeyEventHandler(isForTerminal);
terminal.onKey(() => (downloadsAllowed = 2));
terminal.onData((text) => send({ type: "input", text }));
terminal.onResize(() => send({ type: "resize", size: size() }));
terminal.buffer.onBufferChange(() => (button("back").disabled = !isDashboard()));
new ResizeObserver(() => fit.fit()).observe(element("terminal", HTMLElement));

const actions = {
  home: () => open(""),
  // Page Up and Page Down are the keys of a presenter's remote control.
  back: () => press("\x1b[5~"),
  next: () => press(isDashboard() ? "\x1b[6~" : " "),
  smaller: () => changeFontSize(-2),
  larger: () => changeFontSize(2),
  copy: () => (worker ? send({ type: "save" }) : end("The session has ended, so it has no link.")),
  announce: () => announceOutput(!terminal.options.screenReaderMode),
  close: () => notify(""),
};
for (const [id, action] of Object.entries(actions)) {
  button(id).addEventListener("mousedown", (event) => event.preventDefault()); // the focus stays
  button(id).addEventListener("click", action);
}
lessonMenu.addEventListener("change", () => open(lessonMenu.value && `run=dash+${lessonMenu.value}`));
addEventListener("dragover", (event) => event.preventDefault());
addEventListener("drop", (event) => {
  event.preventDefault();
  void addFiles([...(event.dataTransfer?.files ?? [])]);
});
addEventListener("hashchange", start);
void site.then(listLessons);
void start();
