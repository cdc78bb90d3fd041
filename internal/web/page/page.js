// The page: it runs the program in a worker, as the address asks, and connects it with the terminal, the
// panel and the stored work.

import { button, element, mayFocus, messageOf, onPress, part } from "./dom.js";
import { allowDownloads, download, offerDownload } from "./downloads.js";
import { Alternatives, findEarlierWork } from "./earlier.js";
import { showExercise } from "./exercise.js";
import { decodeLink, encodeLink, latestFormat, splitStep } from "./link.js";
import { connectMenu, exerciseLink, finishedLessons, offerNextLesson } from "./menu.js";
import { connectNotices, copy, dismiss, notify } from "./notices.js";
import { connectPanel, resetPanel, showView } from "./panel.js";
import { program, site } from "./program.js";
import { places, readWork, slotOf, storage, Work } from "./storage.js";
import { fit, followOutput, isDashboard, prefersLight, reset, terminal, touchScreen, usesTab } from "./terminal.js";
import { offerSession } from "./welcome.js";

const welcomeLink = "run=dash";
const promptLink = "run=";
const counterexampleFile = "counterexample.kv";
const unstoredNote = "Your statements act on this transfer's cluster, which is not stored.";

/** @type {Worker | undefined} the running program */
let worker;
/** The running link: its fragment, and its command line. */
let running = { fragment: "", args: /** @type {string[]} */ ([]) };
/** The fragment of the running link without its --step. */
let fragmentOfStart = "";
/** @type {Work | undefined} nothing for a lesson */
let work;
/** @type {Alternatives | undefined} to that work */
let alternatives;
/** @type {(() => void) | undefined} ends a wait for the program to report its work */
let onWorkReported;
/** @type {Files} added and saved files, which a new start keeps */
const userFiles = new Map();
/** @type {Map<string, string>} for each of those files, the fragmentOfStart at which it arrived */
const fileOrigins = new Map();
/** @type {Run | undefined} the running exercise, with the files that its rubric may need */
let exercise;
/** @type {Exercise | undefined} its task and its points */
let task;
/** @type {View} what the program has last reported */
let view = {};
/** @type {string | undefined} what is typed while the program starts; undefined once it runs */
let typeahead;
/** restartWith is running, so the second click of a double click has nothing to do. */
let isReplacingWork = false;

/** @param {ToWorker} message */
const send = (message) => worker?.postMessage(message);
const size = () => ({ columns: terminal.cols, rows: terminal.rows });

/** Waits until the program has reported what the user has typed, or seems too busy to do so. */
async function awaitWork() {
  if (!work?.isPending || !worker) return;
  send({ type: "store" });
  await new Promise((resolve) => {
    onWorkReported = () => resolve(null);
    setTimeout(resolve, 2000);
  });
}

/**
 * Reports whether the running program may be stopped. It asks if that would lose work.
 * @param {string} fragment where the user wants to go
 */
async function mayLeave(fragment) {
  await awaitWork();
  if (!work?.isAtRisk || confirm("Your latest work here is not stored. Leave it anyway?")) return true;
  // In a sandbox without allow-modals, the user has seen no dialog.
  const leave = { label: "Leave anyway", run: () => void goTo(fragment) };
  notify("hint", "Your latest work is not stored. SAVE mine.kv downloads it.", [leave]);
  return false;
}

/** Starts what the page's address asks for, unless the user prefers to stay. */
async function followAddress() {
  const isRevisit = history.state !== null; // by the browser's Back or Forward
  if (await mayLeave(location.hash.slice(1))) await start({ keepsPlace: true, prefersLinkedStep: !isRevisit });
  else history.pushState("visited", "", "#" + running.fragment);
}

/**
 * Stops the running program, and starts what the page's address asks for. With keepsPlace, a lesson continues
 * where this tab has left it, unless prefersLinkedStep is set and the address names a step.
 */
async function start({ keepsPlace = false, prefersLinkedStep = false } = {}) {
  worker?.terminate();
  const started = (worker = new Worker("worker.js", { type: "module" }));
  started.onerror = ({ message }) => worker === started &&
    end(`conclave has failed: ${message ?? "a script is missing. The connection is lost, or the site has been updated."}`, offers.reload);
  running = { fragment: location.hash.slice(1), args: [] };
  history.replaceState("visited", "");
  const isWelcome = running.fragment === "";
  const reducesMotion = matchMedia("(prefers-reduced-motion: reduce)").matches;
  work = alternatives = task = undefined;
  typeahead = "";
  allowDownloads(0);
  dismiss("hint", "offer", "storage", "end");
  resetPanel(isWelcome ? "welcome" : "other");
  offerSession(Boolean(readWork("session")));
  updateView({ isWelcome });
  reset();
  /** @type {Action} */
  let offer = offers.prompt;
  try {
    const run = await decodeLink(isWelcome ? welcomeLink : running.fragment);
    offer = offers.reload;
    if (worker === started) running.args = run.args;
    const { step: linkedStep, rest } = splitStep(run.args);
    const withoutStep = linkedStep > 0 ? await encodeLink({ ...run, args: rest }) : running.fragment;
    const compiled = await program;
    const index = await site;
    const slot = isWelcome ? "" : slotOf(run, index);
    const earlier = await findEarlierWork(slot, run);
    if (worker !== started) return;
    fragmentOfStart = withoutStep;
    started.onmessage = ({ data }) => worker === started && receive(data);
    exercise = exerciseIn(run);
    if (slot) resetPanel(exercise ? "exercise" : "session");
    button("switch").hidden = run.args[0] === "dash"; // there is no prompt to return to
    offerNextLesson(index);
    const { "session.kv": storedScript = "", ...attachments } = openWork(slot, earlier);
    const linkFiles = [...run.files.keys()];
    const ownFiles = new Map([...userFiles].filter(([name]) => fileOrigins.get(name) === fragmentOfStart && !(name in attachments)));
    run.files = new Map([...encodeFiles(index.files), ...userFiles, ...run.files, ...encodeFiles(attachments)]);
    const state = Object.fromEntries(["history", "history.lessons"].map((name) => [name, storage.get(name)]));
    const linkedPlace = takeLinkedPlace(run);
    const startsAsLinked = run.args.includes("--play") || (prefersLinkedStep && linkedStep > 0);
    const place = (keepsPlace && !startsAsLinked && places.get(running.fragment)) || linkedPlace;
    const script = work && storedScript;
    fit();
    send({ type: "theme", isLight: prefersLight.matches });
    send({
      type: "start", program: compiled, run, linkFiles, ownFiles, size: size(), state, work: script, place, isWelcome,
      reducesMotion,
    });
    const early = typeahead;
    typeahead = undefined;
    if (early) sendInput(early);
    focusTerminal();
  } catch (error) {
    if (worker === started) end(messageOf(error), offer);
  }
}

/**
 * Returns the exercise that a link starts, if there is one, without the script of a copied session.
 * @type {(run: Run) => Run | undefined}
 */
function exerciseIn(run) {
  if (!run.args.includes("--start")) return undefined;
  const [command, script] = run.args;
  if (command !== "resume") return { ...run };
  const files = new Map([...run.files].filter(([name]) => name !== script));
  return { ...run, args: run.args.slice(run.args.indexOf("--") + 1), files };
}

/**
 * Removes --step from the command lesson, which has that flag only in a link. It returns the place, or "".
 * @param {Run} run
 */
function takeLinkedPlace(run) {
  if (run.args[0] !== "lesson") return "";
  const { step, rest } = splitStep(run.args);
  run.args = rest;
  return JSON.stringify({ step });
}

function focusTerminal() {
  if (mayFocus() && !touchScreen.matches) terminal.focus(); // a tablet would open its keyboard
}

/** @type {(texts: Record<string, string>) => Files} */
const encodeFiles = (texts) => new Map(Object.entries(texts).map(([name, text]) => [name, new TextEncoder().encode(text)]));

/**
 * Keeps the work in a slot from now on, and returns the files of the work to continue.
 * @type {(slot: string, earlier: import("./earlier.js").EarlierWork[]) => Record<string, string>}
 */
function openWork(slot, earlier) {
  work = slot ? Work.open(slot, running.fragment, start) : undefined;
  alternatives = work && new Alternatives(work, earlier, adopt);
  const hasOffer = alternatives?.offer();
  if (work?.latest && !hasOffer) notify("hint", "Your earlier work is restored.");
  return work?.latest?.files ?? {};
}

/** Offers work from the menu whose link is unknown. */
function offerUnlinkedWork(/** @type {StoredWork} */ other) {
  const save = { label: "Download that work", run: () => encodeFiles(other.files).forEach((data, name) => download(name, data)) };
  const adoption = { label: "Continue it here", run: () => adopt(other), isPlain: true };
  notify("hint", "The link of that work was not stored.", work ? [adoption, save] : [save]);
}

/** Starts with other work, and offers to return to the work that it replaces. */
function adopt(/** @type {StoredWork} */ other) {
  void restartWith((current) => {
    current.offer = current.latest ? "replaced" : "closed";
    current.replace(other);
  });
}

/** Starts without work, and offers to return to it. */
function startAgain() {
  void restartWith((current) => {
    current.offer = "restarted";
    current.replace(undefined);
  });
}

/**
 * Changes the work in the slot, and starts the program again.
 * @param {(current: Work) => void} change
 */
async function restartWith(change) {
  if (isReplacingWork) return;
  isReplacingWork = true;
  const current = work;
  await awaitWork();
  if (work === current) {
    if (current) change(current);
    await start();
  }
  isReplacingWork = false;
}

const offers = {
  restart: { label: "Start again", run: startAgain },
  resume: { label: "Continue", run: () => { void start(); } },
  reload: { label: "Reload", run: () => location.reload() },
  prompt: { label: "Open the prompt", run: () => open(promptLink) },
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
  part("loading").hidden = true;
  updateView({});
  dismiss("hint", "offer");
  const restarts = work?.latest ? [offers.resume, offers.restart] : [offers.restart];
  notify("end", reason, offer ? [offer] : restarts);
  if (mayFocus()) part("actions").querySelector("button")?.focus();
}

/** @param {string} fragment */
async function open(fragment) {
  if (await mayLeave(fragment)) await goTo(fragment);
}

/** @param {string} fragment */
async function goTo(fragment) {
  if (location.hash.slice(1) !== fragment) history.pushState(null, "", "#" + fragment);
  await start();
}

/** @param {FromWorker} message */
function receive(message) {
  switch (message.type) {
    case "output": {
      const writer = worker;
      part("loading").hidden = true;
      return terminal.write(message.data, () => {
        if (worker === writer) send({ type: "shown", bytes: message.data.length });
      });
    }
    case "file":
      keepFile(message.name, message.data);
      return offerDownload(message.name.replace(/.*\//, ""), message.data);
    case "state":
      if (message.name === "history") return storage.set(message.name, message.text);
      // Another tab may have finished other lessons.
      return storage.set(message.name, [...new Set([...finishedLessons(), ...message.text.split("\n")])].join("\n"));
    case "saved":
      return copySessionLink(message).catch((error) => notify("hint", messageOf(error)));
    case "work":
      return storeWork(message);
    case "stored":
      if (work) work.isPending = false;
      return onWorkReported?.();
    case "view":
      return updateView(JSON.parse(message.json));
    case "exercise":
      return updateTask(JSON.parse(message.json));
    case "open":
      return openTyped(message);
    case "problem":
      return notify("hint", message.text);
    case "exit":
      if (message.code === 2) return end("conclave has ended: it could not run this link.", offers.prompt);
      return end(message.code === 0 ? "conclave has ended." : `conclave has ended with exit code ${message.code}.`);
  }
}

/** @param {FromWorker & { type: "work" }} message */
function storeWork({ files, error }) {
  if (error) work?.fail(error);
  else work?.update("session.kv" in files ? { version: 1, files, score: score() } : undefined);
}

const score = () => (task?.isGraded ? `${task.score}/${task.maxScore}` : (work?.latest?.score ?? ""));

/** @param {Exercise} reported */
function updateTask(reported) {
  task = reported;
  showExercise(task);
  if (work?.latest && task.isGraded) work.update({ ...work.latest, score: score() });
}

/** @param {View} reported */
function updateView(reported) {
  view = reported;
  usesTab.onDashboard = Boolean(view.usesTab);
  if (view.lesson && !view.lesson.counterexample) {
    places.set(running.fragment, view.lesson);
    places.set(fragmentOfStart, view.lesson); // the menu's link names no step
  }
  showView(view);
}

/**
 * Opens what a LESSON or EXERCISE statement names. The statement waits meanwhile.
 * @param {FromWorker & { type: "open" }} message
 */
async function openTyped({ kind, name }) {
  const waiting = worker;
  if (kind === "exercise") {
    await open(name ? exerciseLink(name) : promptLink);
  } else {
    const linkedFiles = /\.kv$/i.test(name) ? running.fragment.replace(/^[^&]*/, "") : "";
    await open(`run=${isDashboard() ? "dash" : "lesson"}+${encodeURIComponent(name)}${linkedFiles}`);
  }
  if (worker === waiting) send({ type: "stay" });
}

/** Copies a link to the first page, to the step of the counterexample or the lesson, or else to the session. */
async function copyLink() {
  const url = new URL(location.href);
  if (view.lesson?.counterexample) return copyCounterexampleLink(view.lesson.counterexample, view.lesson.step);
  if (running.fragment === "") return copy(url.href, "link to this page");
  if (!worker) return end("The session has ended, so it has no link.");
  const saveSession = () => send({ type: "save" });
  if (!view.lesson) return saveSession();
  if (!["dash", "lesson"].includes(running.args[0] ?? "")) return saveSession();

  const { step } = view.lesson;
  const { files, format: linkedFormat } = await decodeLink(running.fragment);
  const hasLinkedFiles = files.size > 0;
  const args = splitStep(running.args).rest.filter((arg) => arg !== "--play");
  if (isDashboard()) args[0] = "dash";
  for (const [name, data] of userFiles) if (args.includes(name)) files.set(name, data);
  const format = hasLinkedFiles || files.size === 0 ? linkedFormat : latestFormat;
  url.hash = await encodeLink({ args: step > 0 ? [...args, "--step", `${step}`] : args, files, format });
  const what = step > 0 ? `link to step ${step} of this lesson` : "link to this lesson";
  return copy(url.href, what, [{ label: "Link to my statements instead", run: saveSession }]);
}

/** @type {(script: string, step: number) => Promise<void>} */
async function copyCounterexampleLink(script, step) {
  const url = new URL(location.href);
  const args = ["dash", counterexampleFile, ...(step > 0 ? ["--step", `${step}`] : [])];
  url.hash = await encodeLink({ args, files: encodeFiles({ [counterexampleFile]: script }), format: latestFormat });
  await copy(url.href, step > 0 ? `link to step ${step} of this counterexample` : "link to this counterexample");
}

/** @param {FromWorker & { type: "saved" }} saved */
async function copySessionLink({ files, error }) {
  if (error) return notify("hint", `There is no link: ${error}`);
  const url = new URL(location.href); // serves for a session without statements
  const { "session.kv": script, ...attachments } = files;
  if (script !== undefined) {
    let name = "session.kv";
    while (exercise?.files.has(name)) name = "my-" + name;
    const own = encodeFiles({ ...attachments, [name]: script });
    const run = { args: ["resume", name], files: new Map([...(exercise?.files ?? []), ...own]) };
    if (isDashboard()) run.args.push("--dash");
    if (exercise) run.args.push("--", ...exercise.args);
    // A rubric keeps the format of its link. The session's script names its own.
    url.hash = await encodeLink({ ...run, format: exercise?.files.size ? exercise.format : latestFormat });
  }
  await copy(url.href, "link to this session");
}

/** @type {(name: string, data: Uint8Array<ArrayBuffer>) => void} */
function keepFile(name, data) {
  userFiles.set(name, data);
  fileOrigins.set(name, fragmentOfStart);
}

/** @param {File[]} files */
async function addFiles(files) {
  const remarks = [];
  for (const file of files) {
    const { name } = file;
    const buffer = file.size <= 64e6 && (await file.arrayBuffer().catch(() => null)); // fails for a folder
    if (!buffer) {
      remarks.push(`${name} is not a file of at most 64 MB.`);
      continue;
    }
    const data = new Uint8Array(buffer);
    keepFile(name, data);
    send({ type: "file", name, data });
    const quoted = /^[\w.-]+$/.test(name) ? name : JSON.stringify(name);
    remarks.push(`Added ${name}. Try: ${/\.[ct]sv$/i.test(name) ? "IMPORT" : "SOURCE"} ${quoted}`);
  }
  notify("hint", remarks.join(" "));
  terminal.focus();
}

/** @param {string} text */
function sendInput(text) {
  if (typeahead !== undefined) return void (typeahead += text);
  if (running.fragment === "") {
    const startsStatement = view.isWelcome && (/^\p{L}/u.test(text) || text.startsWith("\x1b[200~"));
    if (startsStatement) notify("hint", unstoredNote, [{ ...offers.prompt, label: "Open your own cluster" }]);
  } else if (text.includes("\r") || isDashboard()) {
    dismiss("hint");
    if (work && worker) work.isPending = true;
  }
  send({ type: "input", text });
}

/** Enters a line at the prompt. What was typed there is cut, so Ctrl-Y brings it back. */
const enterLine = (/** @type {string} */ line) =>
  terminal.input(`${(isDashboard() ? view.usesTab : usesTab.atPrompt) ? "\x05\x15" : ""}${line.replace(/\p{Cc}/gu, " ")}\r`);

/** @type {(name: ActionName, text?: string) => void} */
function act(name, text = "") {
  allowDownloads();
  if (isDashboard()) send({ type: "action", name, text });
  else enterLine(text);
  if (name === "run" && text) followOutput();
}

terminal.onKey(() => allowDownloads());
terminal.onData(sendInput);
terminal.onResize(() => send({ type: "resize", size: size() }));
prefersLight.addEventListener("change", () => send({ type: "theme", isLight: prefersLight.matches }));

const filePicker = element("files", HTMLInputElement);
filePicker.addEventListener("change", () => {
  void addFiles([...(filePicker.files ?? [])]);
  filePicker.value = ""; // or choosing the same file again would be no change
});

const actions = {
  back: () => act("back"),
  play: () => act("play"),
  example() {
    followOutput();
    enterLine(part("example").textContent ?? "");
  },
  again: () => open(fragmentOfStart),
  add: () => filePicker.click(),
  restart: () => (view.lesson?.counterexample ? act("restart") : offers.restart.run()),
  switch() {
    if (isDashboard()) act("quit");
    else enterLine("DASHBOARD");
    focusTerminal();
  },
  download() {
    const script = view.lesson?.counterexample;
    if (script) return download(counterexampleFile, new TextEncoder().encode(script));
    allowDownloads();
    if (worker) send({ type: "saveAs", file: task ? `${task.name}-submission.kv` : "my-session.kv" });
    else end("The session has ended. Continue it, to download your work.");
  },
  copy: () => copyLink().catch((error) => notify("hint", messageOf(error))),
};
for (const [id, action] of Object.entries(actions)) onPress(button(id), action);
connectPanel(act);
connectMenu(() => ({ ...running, alternatives }), offerUnlinkedWork);
connectNotices((topic) => {
  if (topic === "offer" && work) work.offer = "closed";
});
// These buttons are in view while xterm.js loads, when a press would be lost.
for (const each of document.querySelectorAll("nav button, #tools button")) each.removeAttribute("disabled");
addEventListener("dragover", (event) => event.preventDefault());
addEventListener("drop", (event) => {
  event.preventDefault();
  void addFiles([...(event.dataTransfer?.files ?? [])]);
});
addEventListener("hashchange", followAddress);
addEventListener("beforeunload", (event) => work?.isAtRisk && event.preventDefault());
addEventListener("storage", () => work?.checkOtherTabs());
void start({ keepsPlace: true });
