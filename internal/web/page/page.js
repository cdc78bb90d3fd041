// The page: a terminal, a bar, and a worker that runs the program.

import { FitAddon } from "./addon-fit.js";
import { Unicode11Addon } from "./addon-unicode11.js";
import { button, element, mayFocus, messageOf, onPress } from "./dom.js";
import { decodeLink, encodeLink } from "./link.js";
import { finishedLessons, fragmentOf, showMenu } from "./menu.js";
import { copy, dismiss, notify } from "./notices.js";
import { program, site } from "./program.js";
import { slotOf, storage, Work } from "./storage.js";
import { listenForTaps, showChoices } from "./touch.js";
import { Terminal } from "./xterm.js";

const themes = {
  dark: {
    background: "#14161b", foreground: "#dde1e8",
    red: "#f2777a", green: "#7ecb7e", yellow: "#e5b455", cyan: "#5fc7d4",
  },
  light: {
    background: "#ffffff", foreground: "#1f2328", cursor: "#1f2328", selectionBackground: "#b6d0f7",
    red: "#c0262d", green: "#1a7431", yellow: "#8a5a00", cyan: "#0b6b80",
  },
};
const prefersLight = matchMedia("(prefers-color-scheme: light)");

/** Returns the user's font size, or else the largest up to 16 with which 80 columns and 24 rows fit. */
function fontSize() {
  const [emsPerLine, emsPerScreen, margin, barHeight] = [49, 29, 24, 52];
  const fitting = Math.min((innerWidth - margin) / emsPerLine, (innerHeight - barHeight) / emsPerScreen);
  return Number(storage.get("fontSize")) || Math.max(7, Math.min(16, Math.floor(fitting)));
}

const terminal = new Terminal({
  allowProposedApi: true, // for the widths of emoji
  convertEol: true,
  scrollback: 5000,
  fontFamily: '"Cascadia Mono", Menlo, "DejaVu Sans Mono", Consolas, monospace',
  fontSize: fontSize(),
  theme: prefersLight.matches ? themes.light : themes.dark,
});
const fit = new FitAddon();

/** @type {Worker | undefined} the running program */
let worker;
/** The running link: its fragment, and its command line. */
let running = { fragment: "", args: /** @type {string[]} */ ([]) };
/** @type {Work | undefined} nothing for a lesson */
let work;
/** @type {(() => void) | undefined} ends a wait for the program to report its work */
let onWorkReported;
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
const updateMenu = () => site.then((index) => showMenu(index, running.args));

/**
 * Reports whether the running program may be stopped. It asks if that would lose work.
 * @param {string} fragment where the user wants to go
 */
async function mayLeave(fragment) {
  if (work?.isPending && worker) {
    send({ type: "store" });
    await new Promise((resolve) => {
      onWorkReported = () => resolve(null);
      setTimeout(resolve, 2000);
    });
  }
  if (!work?.isAtRisk || confirm("Your latest work here is not stored. Leave it anyway?")) return true;
  // In a sandbox without allow-modals, the user has seen no dialog.
  const leave = () => {
    work?.abandon();
    void open(fragment);
  };
  notify("hint", "Your latest work is not stored. SAVE mine.kv downloads it.", [{ label: "Leave anyway", run: leave }]);
  return false;
}

/** Starts what the page's address asks for, unless the user prefers to stay. */
async function followAddress() {
  if (await mayLeave(location.hash.slice(1))) await start();
  else history.pushState(null, "", "#" + running.fragment);
}

/** Stops the running program, and starts what the page's address asks for. */
async function start() {
  worker?.terminate();
  const started = (worker = new Worker("worker.js", { type: "module" }));
  started.onerror = ({ message }) => worker === started &&
    end(`conclave has failed: ${message ?? "a script is missing, or the site has been updated."}`, offers.reload);
  running = { fragment: location.hash.slice(1), args: [] };
  work = undefined;
  downloadsAllowed = 0;
  dismiss("hint", "storage", "end");
  showChoices(terminal, []);
  element("welcome", HTMLElement).hidden = running.fragment !== "";
  terminal.write("\x1bc"); // a reset, after the output that is still queued
  /** @type {Action} */
  let offer = offers.prompt;
  try {
    const run = await decodeLink(running.fragment);
    offer = offers.reload;
    if (worker === started) running.args = run.args;
    void updateMenu();
    const compiled = await program;
    const index = await site;
    if (worker !== started) return;
    started.onmessage = ({ data }) => worker === started && receive(data);
    const command = run.args.slice(run.args[0] === "resume" ? run.args.indexOf("--") + 1 : 0);
    exercise = command.includes("--start") ? { args: command, files: run.files } : undefined;
    const stored = openWork(slotOf(run, index));
    run.files = new Map([...encodeFiles(index.files), ...userFiles, ...run.files, ...encodeFiles(stored)]);
    const state = Object.fromEntries(["history", "history.lessons"].map((name) => [name, storage.get(name)]));
    fit.fit();
    send({ type: "theme", isLight: prefersLight.matches });
    send({ type: "start", program: compiled, run, size: size(), state, work: work && (stored["session.kv"] ?? "") });
    // A tablet would cover the dashboard with its keyboard.
    if (mayFocus() && !matchMedia("(pointer: coarse)").matches) terminal.focus();
  } catch (error) {
    if (worker === started) end(messageOf(error), offer);
  }
}

/** @type {(texts: Record<string, string>) => Files} */
const encodeFiles = (texts) => new Map(Object.entries(texts).map(([name, text]) => [name, new TextEncoder().encode(text)]));

/** Keeps the work in a slot from now on, and returns the files of the work that is stored there. */
function openWork(/** @type {string} */ slot) {
  work = slot ? new Work(slot, start) : undefined;
  if (work?.latest) notify("hint", "Your earlier work is restored.", [offers.restart]);
  return work?.latest?.files ?? {};
}

/** Discards the stored work, and starts without it. The user can undo that until the next statement. */
async function startAgain() {
  const discarded = work?.latest;
  work?.update(undefined);
  await start();
  const undo = () => {
    work?.update(discarded);
    void start();
  };
  if (discarded && !work?.latest) notify("hint", "You have started again.", [{ label: "Undo", run: undo }]);
}

const offers = {
  restart: { label: "Start again", run: () => { void startAgain(); } },
  resume: { label: "Continue", run: () => { void followAddress(); } },
  reload: { label: "Reload", run: () => location.reload() },
  prompt: { label: "Open the prompt", run: () => open("") },
};

/**
 * Offers a new start after the program has ended, or could not start.
 * @param {string} reason
 * @param {Action} [offer]
 */
function end(reason, offer) {
  worker?.terminate();
  worker = undefined;
  if (work) work.isPending = false;
  element("loading", HTMLElement).hidden = true;
  showChoices(terminal, []);
  dismiss("hint");
  const restarts = work?.latest ? [offers.resume, offers.restart] : [offers.restart];
  notify("end", reason, offer ? [offer] : restarts);
  if (mayFocus()) element("actions", HTMLElement).querySelector("button")?.focus();
}

/** @param {string} fragment */
async function open(fragment) {
  if (!(await mayLeave(fragment))) return updateMenu();
  if (location.hash.slice(1) !== fragment) history.pushState(null, "", "#" + fragment);
  return start();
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
      return updateMenu();
    case "saved":
      return copyLink(message).catch((error) => notify("hint", messageOf(error)));
    case "work":
      return storeWork(message);
    case "stored":
      if (work) work.isPending = false;
      return onWorkReported?.();
    case "choices":
      return showChoices(terminal, message.choices);
    case "exercise":
      return switchExercise(message.name);
    case "exit":
      if (message.code === 2) return end("conclave has ended: it could not run this link.", offers.prompt);
      return end(message.code === 0 ? "conclave has ended." : `conclave has ended with exit code ${message.code}.`);
  }
}

/** @param {FromWorker & { type: "work" }} message */
function storeWork({ files, score, error }) {
  if (error) return work?.fail(error);
  const scoreBefore = work?.latest?.score;
  work?.update("session.kv" in files ? { version: 1, files, score: score || (scoreBefore ?? "") } : undefined);
  if (work?.latest?.score !== scoreBefore) void updateMenu();
}

/** Opens the exercise that an EXERCISE statement names, or the first page. The statement waits meanwhile. */
async function switchExercise(/** @type {string} */ name) {
  const waiting = worker;
  await open(name && fragmentOf("exercise " + name));
  if (worker === waiting) send({ type: "stay" });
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
    if (window.top === window) return;
    // A frame cannot find out whether its sandbox has blocked the download.
    notify("hint", `If ${name} has not arrived, the page around this one blocks downloads.`,
      [{ label: "Copy its text", run: () => { void copy(new TextDecoder().decode(data), `text of ${name}`); } }]);
  };
  if (/\.(kv|svg|txt|csv|jsonl?|edn)$/i.test(name) && downloadsAllowed-- > 0) download();
  else notify("hint", "conclave has written a file.", [{ label: `Download ${name}`, run: download }]);
}

/** @param {FromWorker & { type: "saved" }} saved */
async function copyLink({ files, error }) {
  if (error) return notify("hint", `There is no link: ${error}`);
  const url = new URL(location.href); // serves for a session without statements
  if (Object.keys(files).length > 0) {
    const run = { args: ["resume", "session.kv"], files: new Map([...(exercise?.files ?? []), ...encodeFiles(files)]) };
    if (isDashboard()) run.args.push("--dash");
    if (exercise) run.args.push("--", ...exercise.args);
    url.hash = await encodeLink(run);
  }
  await copy(url.href, "link to this session");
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
  notify("hint", remarks.join(" "));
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
function isForTerminal({ key, code, ctrlKey, shiftKey }) {
  // On a layout without Latin letters, the position of the key counts.
  const letter = key < "\x80" ? key.toUpperCase() : code.replace("Key", "");
  const isClipboard = ctrlKey && (letter === "V" || (letter === "C" && terminal.hasSelection()));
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

/** Follows the user's preference. The dashboard keeps the colours with which it has opened. */
function applyTheme() {
  send({ type: "theme", isLight: prefersLight.matches });
  if (isDashboard()) return;
  const theme = prefersLight.matches ? themes.light : themes.dark;
  if (terminal.options.theme?.background !== theme.background) terminal.options.theme = theme;
  element("terminal", HTMLElement).parentElement?.style.setProperty("background", theme.background);
}

/** @param {string} text */
function sendInput(text) {
  element("welcome", HTMLElement).hidden = true;
  if (text.includes("\r") || isDashboard()) {
    dismiss("hint");
    if (work && worker) work.isPending = true;
  }
  send({ type: "input", text });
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
terminal.onData(sendInput);
terminal.onResize(() => send({ type: "resize", size: size() }));
terminal.buffer.onBufferChange(() => {
  button("back").disabled = !isDashboard();
  applyTheme();
});
prefersLight.addEventListener("change", applyTheme);
applyTheme();
listenForTaps(terminal);
let lastWidth = innerWidth;
addEventListener("resize", () => {
  if (innerWidth !== lastWidth) terminal.options.fontSize = fontSize(); // a keyboard changes only the height
  lastWidth = innerWidth;
});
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
};
for (const [id, action] of Object.entries(actions)) onPress(button(id), action);
const menu = element("lessons", HTMLSelectElement);
menu.addEventListener("change", () => open(fragmentOf(menu.value)));
addEventListener("dragover", (event) => event.preventDefault());
addEventListener("drop", (event) => {
  event.preventDefault();
  void addFiles([...(event.dataTransfer?.files ?? [])]);
});
addEventListener("hashchange", followAddress);
addEventListener("beforeunload", (event) => work?.isAtRisk && event.preventDefault());
addEventListener("storage", () => {
  work?.checkOtherTabs();
  void updateMenu();
});
void start();
