// The panel beside the terminal: the welcome, a lesson with its questions, and the dashboard as text.

import { button, create, element, fill, newButton, onPress, part } from "./dom.js";
import { lessonLink } from "./menu.js";
import { site } from "./program.js";
import { showAccount, showWelcome } from "./welcome.js";

const titles = {
  welcome: "Watch a distributed transaction, and break it", session: "Your own cluster", exercise: "", other: "",
};
/** @typedef {keyof typeof titles} Mode */
/** The mode and the title of the page's own run. A counterexample replaces them while it is open. */
const own = { mode: /** @type {Mode} */ ("other"), title: "" };
/** @type {Mode} what the panel is laid out for */
let mode = "other";
/** @type {Entry[]} in the order of the courses */
let lessons = [];
void site.then(({ courses }) => (lessons = courses.flatMap((course) => course.lessons)));
/** @type {((name: ActionName, text: string) => void) | undefined} */
let act;
/** A question is open, and no answer is on its way to the program. */
let awaitsAnswer = false;
/** @type {View} what the panel shows */
let shown = {};
/** The step of the lesson, and that at which Next was last pressed. */
const steps = { shown: 0, pressedAt: -1 };

/** What a screen reader has been given: the overlay with its revision, and the number of the announcement at a step. */
const announced = { revision: 0, overlay: "", number: 0, step: 0 };

/** Returns words that a phone has no room for. */
const wide = (/** @type {string} */ text) => create("span", { className: "wide" }, text);

/** Sets the heading and the title of the tab, for the page's own run. */
export function showTitle(/** @type {string} */ title) {
  own.title = title;
  drawTitle();
}

function drawTitle() {
  const title = shown.lesson?.counterexample ? shown.lesson.title : own.title;
  if (fill("title", title || "conclave")) document.title = title ? `${title.replace(/\.$/, "")} · conclave` : "conclave";
}

/** Empties the panel for a new run. */
export function resetPanel(/** @type {Mode} */ next) {
  own.mode = next;
  shown = {};
  announced.number = 0;
  showTitle(titles[next]);
  for (const id of ["task", "points", "criteria", "related"]) fill(id);
  arrangePanel();
}

/** Shows the parts of the panel that the own run needs, or else a counterexample, which is laid out as a lesson. */
function arrangePanel() {
  const isCounterexample = Boolean(shown.lesson?.counterexample);
  mode = part("panel").className = isCounterexample ? "other" : own.mode;
  for (const id of ["welcome", "session", "exercise"]) part(id).hidden = id !== mode;
  const keepsWork = mode === "session" || mode === "exercise";
  part("work-buttons").hidden = !keepsWork && !isCounterexample;
  fill("download", "Download", wide(mode === "exercise" ? " the submission" : " as a script"));
  part("reading").scrollTop = 0;
  drawTitle();
}

const listItem = /^([-*•]|\(?(\d+|[a-z]|[ivx]+)[.)]) /i;

/** Reports whether the first line is the item 1 of a list: a line with the item 2 follows in its paragraph. */
function startsList(/** @type {string[]} */ [first = "", ...rest]) {
  if (!/^\(?1[.)] /.test(first)) return false;
  const next = rest.find((line) => line.trim() === "" || listItem.test(line));
  return /^\(?2[.)] /.test(next ?? "");
}

/**
 * Lays out lines that were written for a terminal: prose is reflowed, and tables and other indented lines
 * keep their columns. In a schedule, the column says which transaction acts.
 * @param {string[]} lines
 * @param {{ paragraphEnd?: RegExp, run?: (statement: string) => void }} options paragraphEnd matches a line
 *   that ends its paragraph. With run, each example is a button.
 */
export function layOut(lines, { paragraphEnd, run } = {}) {
  /** @type {HTMLElement[]} */
  const blocks = [];
  /** @type {HTMLElement | undefined} the block that the next line may continue */
  let open;
  for (const [i, line] of lines.entries()) {
    const [statement = "", ...comment] = line.trim().split(/\s+# /);
    const table = open?.localName === "pre" ? open : undefined;
    const isProse = /\p{L}+ \p{L}+ \p{L}+ \p{L}|[.?!:]$/u.test(statement) || listItem.test(line);
    const hasColumns = (isProse && !table ? / {3}|\t/ : / {2}|[\t|]/).test(statement);
    const continuesItem = isProse && !table && listItem.test(open?.textContent ?? "");
    const isIndented = /^\s/.test(line) && !continuesItem;
    const isExample = !table && !statement.includes("   ") && /^ {1,2}\S.*(;| #) /.test(line);
    if (statement === "") {
      open = undefined;
    } else if (isIndented && isExample) {
      const remark = create("span", { className: "muted" }, comment.length > 0 ? " # " + comment.join(" # ") : "");
      const example = create(run ? "button" : "p", { className: "statement" }, create("code", {}, statement), remark);
      blocks.push(run ? onPress(example, () => run(statement)) : example);
      open = undefined;
    } else if (hasColumns || isIndented || (table && !isProse)) {
      if (table) table.append("\n" + line);
      else blocks.push((open = create("pre", { tabIndex: 0 }, line)));
    } else {
      const before = open?.textContent ?? "";
      const mayStartItem = /[.?:]$/.test(before) || listItem.test(before) || startsList(lines.slice(i));
      const startsItem = listItem.test(line) && mayStartItem;
      if (open && !table && !startsItem) open.append(" " + line);
      else blocks.push((open = create("p", {}, line)));
      if (paragraphEnd?.test(line)) open = undefined;
    }
  }
  return blocks;
}

/** The elements that take the focus from one that has gone, in the order of preference. */
const focusFallbacks = ["welcome-buttons", "next", "onward", "again", "reading"];

/** @param {View} view */
export function showView(view) {
  const { lesson, welcome, question, results = [], nodes = [], offers = [], isDashboard } = view;
  const hasOtherRun = lesson?.counterexample !== shown.lesson?.counterexample;
  shown = view;
  const focused = document.activeElement;
  const hadFocus = part("panel").contains(focused);
  if (hasOtherRun) arrangePanel();
  const wasAsking = awaitsAnswer;
  showLesson(view);
  const hasNewChoices = showWelcome(view, lessons, (name, text) => act?.(name, text));
  const isOfSetup = mode === "exercise" && results.length === 0;
  const hasNewAccount = showAccount(isOfSetup ? {} : view);
  pinSummary();
  const caption = [...(lesson?.caption ?? welcome?.caption ?? []), "", question?.text ?? ""];
  const hasNewCaption = fill("caption", ...layOut(caption, { paragraphEnd: /[.?!:]$/, run: (text) => act?.("run", text) }));
  if (hasNewCaption || (hasNewAccount && mode !== "exercise")) part("reading").scrollTop = 0;
  fill("score", lesson?.score ? `Your score: ${lesson.score}.` : "");
  const offerButtons = offers.map(({ label, name, text }) => newButton({ label, run: () => act?.(name, text) }));
  if (lesson?.isOffScript) offerButtons.push(newButton({ label: "Undo my changes", run: () => act?.("return", "") }));
  // Where the first sentence stays at the top, the steps scroll below it.
  const followsSteps = (hasNewAccount || hasNewChoices) && !question && isSummarySticky();
  if (followsSteps) reveal("causes", "rule");
  if (hasNewChoices && !view.account) reveal("caption", "offers"); // it ends with the question that the buttons answer
  const hasNewOffers = fill("offers", ...offerButtons);
  if (hasNewOffers || (followsSteps && mode === "session")) revealOffers();

  fill("switch", ...(isDashboard ? [wide("Back to the "), "prompt"] : [wide("Watch on the "), "dashboard"]));
  part("state").hidden = nodes.length === 0;
  fill("results", ...results.map((text) => create("li", {}, text)));
  fill("nodes", ...nodes.map((text) => create("li", {}, text)));
  // A screen reader must not talk over the first page, or report each message of a commit.
  part("caption").ariaLive = mode === "welcome" && view.isPlaying ? "off" : "polite";
  announce(view);

  // This comes last, so that nothing scrolls the choices out of view.
  if (showQuestion(question, lesson?.isOffScript) || hasNewCaption) revealQuestion(question);
  fill("directions", awaitsAnswer ? directionsFor(question?.choices ?? [], isDashboard) : "");

  const isFocusLost = hadFocus && !(focused?.isConnected && !focused.closest("[hidden], :disabled"));
  if (hadFocus && awaitsAnswer && (!wasAsking || isFocusLost)) part("question").focus({ preventScroll: true });
  else if (isFocusLost) focusFallbacks.map(part).find((e) => !e.closest("[hidden], :disabled"))?.focus();
}

/**
 * Makes a screen reader speak a new overlay, or else a new announcement.
 * @param {View} view
 */
function announce({ overlay, announcement, lesson, revision = 0 }) {
  const overlayText = overlay?.join(" ") ?? "";
  const step = lesson?.step ?? 0;
  if (overlayText && (revision !== announced.revision || overlayText !== announced.overlay)) {
    speak(overlayText);
  } else if (announcement && announcement.number > announced.number) {
    speak(announcement.text);
    announced.number = announcement.number;
  } else if (step !== announced.step) {
    fill("announcement"); // it is about another step
  }
  Object.assign(announced, { revision, overlay: overlayText, step });
}

/** A new element is spoken even if it has the text of the old one. */
const speak = (/** @type {string} */ text) => part("announcement").replaceChildren(create("span", {}, text));

/** Keeps the account's first sentence at the top of the panel, if that leaves room for a few lines of its steps. */
function pinSummary() {
  const minRoom = 3.5 * parseFloat(getComputedStyle(part("causes")).lineHeight);
  const room = part("reading").clientHeight - part("summary").offsetHeight;
  part("summary").classList.toggle("pinned", Boolean(shown.account) && mode !== "exercise" && room >= minRoom);
}

const isSummarySticky = () => part("summary").classList.contains("pinned");

/** Scrolls to the buttons of the faults, unless that would hide the account's first sentence. */
function revealOffers() {
  if (!shown.account || isSummarySticky()) reveal("offers", "offers");
}

/** Scrolls the panel to an element, but not so far that the top of another is covered. */
function reveal(/** @type {string} */ id, /** @type {string} */ keptID) {
  const margin = 8;
  const below = part(id).getBoundingClientRect().bottom + margin - part("reading").getBoundingClientRect().bottom;
  if (!part(id).textContent) return;
  const summaryHeight = isSummarySticky() ? part("summary").offsetHeight : 0;
  const cover = shown.account ? summaryHeight : part("above").scrollHeight;
  part("reading").scrollTop = Math.min(part("reading").scrollTop + Math.max(below, 0), part(keptID).offsetTop - cover);
}

/** Brings back into view what the user is to answer, after the panel has changed its size. */
function revealAfterResize() {
  pinSummary();
  if (shown.question) {
    part("reading").scrollTop = 0;
    revealQuestion(shown.question);
  } else if (shown.welcome?.choices && !shown.account) {
    reveal("caption", "offers");
  } else if (mode !== "exercise") {
    revealOffers();
  }
}

/** @param {View} view */
function showLesson({ lesson, question, isDashboard, isPlaying }) {
  const step = lesson?.step ? `Step ${lesson.step} of ${lesson.steps}` : `${lesson?.steps} step${lesson?.steps === 1 ? "" : "s"}`;
  fill("position", lesson ? (lesson.number ? `Lesson ${lesson.number} · ` : "") + step : "");
  Object.assign(part("steps"), { hidden: !lesson, max: lesson?.steps || 1, value: lesson?.step ?? 0 });
  part("panel").classList.toggle("started", Boolean(lesson?.step));
  part("lesson-buttons").hidden = !lesson;
  if (!lesson) return;
  if (!lesson.counterexample) showTitle(lesson.title);
  steps.shown = lesson.step;

  const at = lessons.findIndex(({ title }) => title === lesson.title);
  const following = lesson.next || (at >= 0 && lessons[at + 1]?.name) || "";
  Object.assign(part("onward"), { hidden: !lesson.hasEnded || !following, hash: lessonLink(following) });
  fill("onward", "Next lesson", wide(`: ${following}`));
  const isOpen = question?.answer === "";
  fill("next", lesson.step === 0 ? "Start" : "Next");
  button("next").classList.toggle("primary", !isOpen);
  button("next").disabled = isOpen;
  button("next").hidden = lesson.hasEnded || Boolean(isPlaying);
  fill("play", isPlaying ? "Pause" : "Play");
  button("play").hidden = lesson.hasEnded || !isDashboard;
  button("again").hidden = !lesson.hasEnded || Boolean(lesson.counterexample);
  Object.assign(button("back"), { hidden: !isDashboard, disabled: lesson.step === 0 });
}

/**
 * Tells a screen reader how to answer.
 * @type {(choices: string[], isDashboard?: boolean) => string}
 */
function directionsFor(choices, isDashboard) {
  const target = choices.length > 0 ? "the choices" : "the field for your answer";
  const way = `From the terminal, press Shift-Tab until you reach ${target}.`;
  if (choices.length === 0) return way;
  return `Choices: ${choices.join("; ")}. ${way}${isDashboard ? " Or pick one there with the down arrow, and press Enter." : ""}`;
}

/** Scrolls the choices or the field for the answer into view, or the feedback once there is an answer. */
function revealQuestion(/** @type {Question | undefined} */ question) {
  if (!question) return;
  const controls = part("free").hidden ? "choices" : "free";
  reveal(controls, controls);
  if (question.answer) reveal("feedback", "feedback");
}

/**
 * Shows a question, and reports whether it has changed.
 * @param {Question | undefined} question
 */
function showQuestion(question, isOffScript = false) {
  const { choices = [], picked = -1, answer = "", isRight = false, solution = "" } = question ?? {};
  awaitsAnswer = Boolean(question) && answer === "";
  part("question").hidden = !question;
  part("free").hidden = choices.length > 0 || !awaitsAnswer;
  part("skip").hidden = !awaitsAnswer;
  const verdict = isRight ? "right" : "wrong";
  /** @type {(choice: string, i: number) => string} */
  const classOf = (choice, i) => {
    if (awaitsAnswer) return i === picked ? "picked" : "";
    return choice === answer ? verdict : choice === solution ? "right" : "";
  };
  const hasChanged = fill("choices", ...choices.map((choice, i) =>
    onPress(create("button", { className: classOf(choice, i), disabled: !awaitsAnswer }, choice), () => submit(choice))));
  const correction = isOffScript ? "Without your change, the answer is" : "Wrong. The answer is";
  const feedback = isRight ? `Right: ${answer}.` : `${correction}: ${solution}.`;
  const selection = picked >= 0 ? `Enter answers: ${choices[picked]}.` : "";
  part("feedback").className = answer ? verdict : "unseen";
  return fill("feedback", answer ? feedback : selection) || hasChanged;
}

/** @param {string} answer */
function submit(answer) {
  if (!awaitsAnswer || answer.trim() === "") return;
  awaitsAnswer = false; // a second tap must not send it again
  element("answer", HTMLInputElement).value = "";
  act?.("answer", answer);
}

/** @type {Element | null} the control under the first click of a double click */
let firstClicked = null;

/**
 * Ignores the second click of a double click on a control that has taken the place of another, as when a notice
 * moves the buttons, or that may have changed its meaning. On Next it counts once the step has appeared, which
 * may turn out to be a question.
 * @param {MouseEvent} event
 */
function ignoreDoubleClick(event) {
  const control = event.target instanceof Element ? event.target.closest("a, button, summary") : null;
  if (event.detail === 1) firstClicked = control;
  if (event.detail < 2 || !control) return;
  const isNextStep = control === button("next") && steps.shown !== steps.pressedAt;
  const mayHaveChanged = control.closest("#next, #onward, #again, #welcome-buttons, #skip") && !isNextStep;
  if (control === firstClicked && !mayHaveChanged) return;
  event.preventDefault();
  event.stopPropagation();
}

/** @param {(name: ActionName, text: string) => void} send */
export function connectPanel(send) {
  act = send;
  const field = element("answer", HTMLInputElement);
  onPress(button("skip"), () => send("next", ""));
  onPress(button("next"), () => {
    steps.pressedAt = steps.shown;
    send("next", "");
  });
  document.addEventListener("click", ignoreDoubleClick, true);
  onPress(button("check"), () => submit(field.value));
  field.addEventListener("keydown", ({ key }) => key === "Enter" && submit(field.value));
}

new ResizeObserver(revealAfterResize).observe(part("reading"));
onPress(part("above"), () => (part("reading").scrollTop = 0));

// A phone has no scroll bar, so a shadow shows that the text continues.
for (const [id, className] of Object.entries({ top: "has-text-above", bottom: "continues", criteria: "task-continues" })) {
  new IntersectionObserver((entries) => part("reading").classList.toggle(className, !entries.at(-1)?.isIntersecting),
    { root: part("reading") }).observe(part(id));
}
