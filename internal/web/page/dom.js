// Access to the elements of index.html. A link is a stranger's input, so text reaches the DOM only as
// textContent or as a value.

/** @type {<T extends HTMLElement>(id: string, type: new () => T) => T} */
export function element(id, type) {
  const found = document.getElementById(id);
  if (!(found instanceof type)) throw new Error(`index.html lacks #${id}`);
  return found;
}

export const button = (/** @type {string} */ id) => element(id, HTMLButtonElement);

export const part = (/** @type {string} */ id) => element(id, HTMLElement);

/**
 * Returns a new element. A string among its children is text, never markup.
 * @template {keyof HTMLElementTagNameMap} Tag
 * @param {Tag} tag
 * @param {Partial<HTMLElementTagNameMap[Tag]>} properties
 * @param {(Node | string)[]} children
 */
export function create(tag, properties, ...children) {
  const made = Object.assign(document.createElement(tag), properties);
  made.append(...children);
  return made;
}

/**
 * Replaces the children of an element, unless they are the same. A screen reader would repeat them, and
 * they would lose the focus. It reports whether they have changed.
 * @type {(id: string, ...children: (Node | string)[]) => boolean}
 */
export function fill(id, ...children) {
  const fresh = create("div", {}, ...children.filter(Boolean));
  if (fresh.innerHTML === part(id).innerHTML) return false;
  part(id).replaceChildren(...fresh.childNodes);
  return true;
}

/** Keeps a click on a control from taking the focus from the terminal. */
export function keepFocus(/** @type {HTMLElement} */ target) {
  target.addEventListener("mousedown", (event) => {
    event.preventDefault();
    window.focus(); // a frame would not get the keys otherwise
  });
  return target;
}

/** Makes a button run an action. */
export function onPress(/** @type {HTMLElement} */ target, /** @type {() => void} */ run) {
  target.addEventListener("click", run);
  return keepFocus(target);
}

/** @param {Action} action */
export const newButton = ({ label, run, isPlain }) => onPress(create("button", isPlain ? { className: "plain" } : {}, label), run);

/** Reports whether the page may take the focus. In a frame, the page around it may be in use. */
export const mayFocus = () => window.top === window || document.hasFocus();

/** @param {unknown} error */
export const messageOf = (error) => (error instanceof Error ? error.message : String(error));
