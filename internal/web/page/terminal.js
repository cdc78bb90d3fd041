// The terminal: its size, its colours, and what xterm.js lacks for a keyboard, a finger and a screen reader.

import { FitAddon } from "./addon-fit.js";
import { Unicode11Addon } from "./addon-unicode11.js";
import { button, onPress, part } from "./dom.js";
import { getCompressed } from "./fetch.js";
import { storage } from "./storage.js";

/** @returns {Promise<typeof import("@xterm/xterm")>} */
async function importXterm() {
  const source = await getCompressed("xterm.bin", "text/javascript");
  return import(URL.createObjectURL(await source.blob()));
}

// After a failure, boot.js shows the error, and the page does not start.
const { Terminal } = await importXterm().catch((/** @type {Error} */ { message }) => {
  dispatchEvent(new ErrorEvent("error", { message }));
  return /** @type {Promise<never>} */ (new Promise(() => {}));
});

/**
 * Replaces the three of the 256 colours that util/draw/palette uses. The list starts at 16.
 * @type {(green: string, amber: string, blue: string) => string[]}
 */
const promptColours = (green, amber, blue) =>
  Object.assign([], { [28 - 16]: green, [130 - 16]: amber, [31 - 16]: blue });

const themes = {
  dark: {
    background: "#14161b", foreground: "#dde1e8",
    red: "#f2777a", extendedAnsi: promptColours("#7ecb7e", "#e5b455", "#5fc7d4"),
  },
  light: {
    background: "#ffffff", foreground: "#1f2328", cursor: "#1f2328", selectionBackground: "#b6d0f7",
    red: "#c0262d", extendedAnsi: promptColours("#1a7431", "#8a5a00", "#0b6b80"),
  },
};
export const prefersLight = matchMedia("(prefers-color-scheme: light)");
export const touchScreen = matchMedia("(pointer: coarse)");

export const terminal = new Terminal({
  allowProposedApi: true, // for the widths of emoji
  convertEol: true,
  macOptionClickForcesSelection: true, // on the dashboard, which takes the mouse
  scrollback: 5000,
  minimumContrastRatio: 4.6,
  fontFamily: '"Cascadia Mono", Menlo, "DejaVu Sans Mono", Consolas, monospace',
  theme: prefersLight.matches ? themes.light : themes.dark,
});
const fitAddon = new FitAddon();
const viewport = part("viewport");

export const isDashboard = () => terminal.buffer.active.type === "alternate";

/** Whether Tab has a use in the terminal. Otherwise it moves the focus on. */
export const usesTab = { atPrompt: false, onDashboard: false };

/** The dashboard's least size. If that does not fit, the viewport scrolls. */
const least = { columns: 60, rows: 16 };

/** The size that the user has chosen with A+ and A−, or 0. */
let chosenFontSize = Number(storage.get("fontSize")) || 0;

/** Returns the font size with which 80 columns and 24 rows fit or, if that is too small, the dashboard does. */
function fittingFontSize() {
  const [cellWidth, cellHeight, margin] = [0.605, 1.2, 8]; // in em, em and pixels
  /** @type {(columns: number, rows: number) => number} */
  const sizeFor = (columns, rows) => Math.min((viewport.offsetWidth - margin) / (columns * cellWidth),
    isDashboard() ? (viewport.offsetHeight - margin) / (rows * cellHeight) : Infinity);
  // With a mouse, a small viewport usually means that the user has zoomed in, to get larger text.
  const readable = touchScreen.matches ? 11 : 15;
  const smallest = touchScreen.matches && isDashboard() ? 8 : 11;
  const size = Math.max(sizeFor(82, 24), Math.min(readable, sizeFor(least.columns, least.rows)), smallest);
  return Math.min(Math.floor(size * 4) / 4, 20);
}

export function fit() {
  const fitting = fittingFontSize();
  terminal.options.fontSize = chosenFontSize || fitting;
  const { cols, rows } = fitAddon.proposeDimensions() ?? terminal;
  if (!cols || !rows) return; // in a hidden frame
  if (isDashboard()) terminal.resize(Math.max(cols, least.columns), Math.max(rows, least.rows));
  else terminal.resize(cols, rows);
  viewport.classList.toggle("scrolls", terminal.cols > cols + 3 || terminal.rows > rows); // cols allows for a scroll bar
}

/** Changes the size of the terminal's text, and for a projector that of the captions. */
function changeFontSize(/** @type {number} */ step) {
  const size = Math.max(7, Math.min(48, (terminal.options.fontSize ?? 16) + step));
  chosenFontSize = Math.abs(size - fittingFontSize()) < 1 ? 0 : size;
  storage.set("fontSize", String(chosenFontSize));
  part("panel").style.setProperty("--chosen-size", `${chosenFontSize}px`);
  fit();
}

/** Clears the screen and its modes, after the output that is still queued. */
export function reset() {
  terminal.write("\x1bc\x1b[?25h"); // xterm.js would keep the cursor hidden
  usesTab.atPrompt = false;
  followsOutput = false;
}

/**
 * Reports whether a key is for the terminal. The browser keeps copy, paste, reload, zoom and Shift-Tab.
 * @param {KeyboardEvent} event
 */
function isForTerminal({ key, code, ctrlKey, shiftKey }) {
  if (key === "Tab") return !shiftKey && (isDashboard() ? usesTab.onDashboard : usesTab.atPrompt);
  // On a layout without Latin letters, the position of the key counts.
  const letter = key < "\x80" ? key.toUpperCase() : code.replace("Key", "");
  const isClipboard = ctrlKey && (letter === "V" || (letter === "C" && terminal.hasSelection()));
  if (isClipboard) setTimeout(() => terminal.clearSelection()); // the next Ctrl-C interrupts
  return !(isClipboard || /^F\d+$/.test(key) || (ctrlKey && "+-=0".includes(key)));
}

/** Notes whether the prompt's line may have something to complete. */
function trackLine(/** @type {string} */ input) {
  const endsLine = ["\r", "\x03", "\x15", "\x1b"].includes(input.slice(-1)); // Enter, Ctrl-C, Ctrl-U, Esc
  if (input !== " ") usesTab.atPrompt = !endsLine && !isDashboard();
}

/**
 * A screen reader can read the rows of the prompt, and the panel describes the dashboard. Announcing
 * new output is optional, because xterm.js then needs three times as long to draw.
 */
function announceOutput(isOn = Boolean(terminal.options.screenReaderMode)) {
  terminal.options.screenReaderMode = isOn; // that mode has its own rows
  document.querySelector(".xterm-rows")?.setAttribute("aria-hidden", `${isOn || isDashboard()}`);
  button("announce").setAttribute("aria-pressed", `${isOn}`);
}

/** In screenReaderMode, xterm.js ignores text that arrives without a key: by dictation, or in Braille. */
function acceptInsertedText() {
  let isKeyDown = false;
  viewport.addEventListener("keydown", () => (isKeyDown = true), true);
  for (const type of ["keyup", "blur"]) viewport.addEventListener(type, () => (isKeyDown = false), true);
  viewport.addEventListener("input", (event) => {
    const text = event instanceof InputEvent && event.inputType === "insertText" && event.data;
    if (text && !isKeyDown && terminal.options.screenReaderMode) terminal.input(text);
  }, true);
}

/** xterm.js 6.0.0 does not scroll by touch. The dashboard gets a swipe as turns of the wheel. */
function scrollByTouch() {
  let lastY = 0;
  viewport.addEventListener("touchstart", ({ touches }) => (lastY = touches[0]?.clientY ?? 0), { passive: true });
  viewport.addEventListener("touchmove", (event) => {
    const [touch, secondTouch] = event.touches;
    const isPanning = viewport.classList.contains("scrolls") || (visualViewport?.scale ?? 1) > 1;
    const hasScrollback = terminal.buffer.active.baseY > 0;
    if (!touch || secondTouch || isPanning) return;
    if (hasScrollback && event.cancelable) event.preventDefault();
    const rowsPerStep = isDashboard() ? 3 : 1;
    const stepHeight = (rowsPerStep * viewport.clientHeight) / terminal.rows;
    const { clientX, clientY } = touch;
    const steps = Math.trunc((lastY - clientY) / stepHeight);
    if (steps === 0) return;
    lastY -= steps * stepHeight;
    const wheel = { clientX, clientY, deltaY: steps, deltaMode: WheelEvent.DOM_DELTA_LINE };
    if (isDashboard()) terminal.element?.dispatchEvent(new WheelEvent("wheel", wheel));
    else terminal.scrollLines(steps);
  }, { passive: false });
}

/** The dashboard takes every turn of the wheel, unless the wheel is needed to bring it into view. */
function shareWheel(/** @type {WheelEvent} */ event) {
  const main = viewport.closest("main") ?? viewport;
  const isCutOff = viewport.classList.contains("scrolls") || main.scrollHeight > main.clientHeight;
  if (event.ctrlKey || (isDashboard() && isCutOff)) event.stopPropagation(); // with Ctrl, it zooms
}

/**
 * Reports whether a key types a character, such as @, with AltGr or with the Option key of a Mac. Windows may
 * report AltGr as Ctrl and Alt, which with a letter or a digit are a shortcut.
 * @param {KeyboardEvent} event
 */
function isThirdLevel(event) {
  const { key, altKey, ctrlKey, metaKey } = event;
  const isOption = altKey && !ctrlKey && navigator.platform.startsWith("Mac");
  const hasModifier = event.getModifierState("AltGraph") || isOption || (altKey && ctrlKey);
  return hasModifier && !metaKey && /^[^a-z\d]$/i.test(key);
}

/**
 * Gives the terminal the keys that the user presses after a click elsewhere on the page. The click itself
 * leaves the focus alone, so that the panel's text can be selected and copied.
 */
function takeStrayKeys() {
  let wasClicked = false;
  addEventListener("pointerdown", () => (wasClicked = true), true);
  addEventListener("keydown", (event) => {
    const { key, target } = event;
    if (key === "Tab") wasClicked = false; // from now on the user moves the focus
    const isStray = target === document.body || (wasClicked && target instanceof Element &&
      !target.closest("input, textarea, dialog, #notice"));
    const isShortcut = event.ctrlKey || event.metaKey || event.altKey;
    const isInput = key.length === 1 || /^(Arrow|Page|Enter|Escape|Backspace)/.test(key);
    if (isStray && isThirdLevel(event)) {
      terminal.focus();
      terminal.input(key);
      event.preventDefault();
      return;
    }
    if (!isStray || isShortcut || !isInput) return;
    terminal.focus(); // the keypress event then goes there too
    if (!terminal.textarea?.dispatchEvent(new KeyboardEvent("keydown", event))) event.preventDefault();
  });
}

/** The user has last used the terminal, so its newest row must be in view. */
let followsOutput = false;

export function followOutput() { followsOutput = true; }

/** In a window that is zoomed in, the page scrolls, and a result could appear below its edge. */
function revealOutput() {
  const row = isDashboard() ? terminal.rows - 1 : terminal.buffer.active.cursorY;
  const main = viewport.closest("main") ?? viewport;
  if (!followsOutput || main.scrollHeight <= main.clientHeight) return;
  viewport.querySelector(".xterm-rows")?.children[row]?.scrollIntoView({ block: "nearest" });
}

/** Follows the user's preference. The dashboard keeps the colours with which it has opened. */
function applyTheme() {
  if (isDashboard()) return;
  const theme = prefersLight.matches ? themes.light : themes.dark;
  if (terminal.options.theme?.background !== theme.background) terminal.options.theme = theme;
  viewport.style.background = theme.background;
}

/** Sets whether a tap opens the on-screen keyboard, which would cover the dashboard. */
function allowKeyboard(/** @type {boolean} */ isAllowed) {
  terminal.textarea?.setAttribute("inputmode", isAllowed || !touchScreen.matches ? "text" : "none");
}

Terminal.strings.promptLabel = "Terminal. Shift-Tab leaves it. The button after it makes a screen reader announce the output.";
terminal.loadAddon(fitAddon);
terminal.loadAddon(new Unicode11Addon());
terminal.unicode.activeVersion = "11";
terminal.options.fontSize = chosenFontSize || fittingFontSize();
terminal.open(part("terminal"));
terminal.parser.registerOscHandler(8, () => true); // no hyperlinks
terminal.attachCustomKeyEventHandler(isForTerminal);
terminal.onData(trackLine);
terminal.buffer.onBufferChange(() => {
  applyTheme();
  announceOutput();
  allowKeyboard(!isDashboard());
  queueMicrotask(fit); // not while xterm.js is parsing
});
prefersLight.addEventListener("change", applyTheme);
applyTheme();
announceOutput(storage.get("announce") === "on");
acceptInsertedText();
scrollByTouch();
takeStrayKeys();
terminal.onKey(({ key }) => key === "\r" && followOutput());
terminal.onWriteParsed(revealOutput);
for (const type of ["wheel", "pointerdown"]) addEventListener(type, () => (followsOutput = false), { capture: true, passive: true });
viewport.addEventListener("wheel", shareWheel, { capture: true, passive: true });
part("panel").style.setProperty("--chosen-size", `${chosenFontSize}px`);
new ResizeObserver(fit).observe(viewport, { box: "border-box" });

for (const [id, key] of Object.entries({ escape: "\x1b", tab: "\t", space: " " })) onPress(button(id), () => terminal.input(key));
onPress(button("smaller"), () => changeFontSize(-2));
onPress(button("larger"), () => changeFontSize(2));
onPress(button("announce"), () => {
  announceOutput(!terminal.options.screenReaderMode);
  storage.set("announce", terminal.options.screenReaderMode ? "on" : "");
});
onPress(button("keyboard"), () => {
  terminal.blur();
  allowKeyboard(true);
  terminal.focus();
  terminal.textarea?.addEventListener("blur", () => allowKeyboard(!isDashboard()), { once: true });
});
