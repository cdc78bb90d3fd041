// Reads and writes the fragment of a link. The Go package internal/web/link describes the format.

/** The limit on the total size of a link's files. */
const maxBytes = 1_000_000;
/** The limit on the command line, which must fit into the 8 KB that Go reserves for it. */
const maxCommandBytes = 2000;

/** The format of new links, which is saveformat.Latest in Go. */
export const latestFormat = 8;

const damaged = "This link is damaged. It may have been cut off: ask for it again.";
const tooNew = "This link needs a newer version of this site.";
const tooLarge = "This link contains more than 1 MB, which is the limit.";

// What mail and Markdown do to a link: they escape its ampersands, break its line, and take the
// punctuation after it for a part of it.
const separator = /&(?:amp(?:;|%3B))*/i;
const gaps = /(?:%0[9AD]|%20|%C2%A0|%E2%80%8B)+(?:(?:%3E|>)(?:%20)*)*/gi;
const lineBreaks = /(?:%0[AD])+(?:(?:%3E|>)(?:%20)?)*/gi;
const trailingPunctuation = /[\s.,;:!?)\]}>*_"'`’”»。]+$/;

/**
 * Returns what a fragment asks to run. The message of an error is meant for the user.
 * @param {string} fragment without the #
 * @returns {Promise<Run>}
 */
export async function decodeLink(fragment) {
  /** @type {Run} */
  const run = { args: [], files: new Map() };
  let budget = maxBytes;
  let command = "";
  for (const field of fragment.split(separator).filter(Boolean)) {
    const [, key = "", value = ""] = /^(.*?)(?:=|%3D)(.*)$/i.exec(field) ?? [];
    const [, name, packed] = /^([^:]+):(.+)$/.exec(value) ?? /^(.+)%3A(.+)$/i.exec(value) ?? [];
    if (key.replace(gaps, "") === "run") {
      command = value;
    } else if (key.replace(gaps, "") === "format") {
      run.format = decodeFormat(value);
    } else if (key.replace(gaps, "") === "file" && name && packed) {
      const data = await repairAndInflate(packed, budget);
      budget -= data.length;
      checkText(new TextDecoder().decode(data));
      run.files.set(decodeWord(name.replace(lineBreaks, "")), data);
    } else {
      throw new Error(damaged);
    }
  }
  run.args = decodeCommand(command, [...run.files.keys()]);
  if (new Blob(run.args).size + 16 * run.args.length > maxCommandBytes) {
    throw new Error("The command in this link is too long. Put the statements into a file, and use conclave link.");
  }
  return run;
}

/**
 * Returns the fragment for a run, without the #.
 * @param {Run} run
 */
export async function encodeLink({ args, files, format }) {
  if (new Blob([...files.values()]).size > maxBytes) {
    throw new Error("This session has more than 1 MB, which is too much for a link. Use SAVE.");
  }
  let fragment = "run=" + args.map(encodeURIComponent).join("+");
  if (format) fragment += `&format=${format}`;
  for (const [name, data] of files) {
    const stream = new Blob([data]).stream().pipeThrough(new CompressionStream("deflate"));
    const packed = new Uint8Array(await new Response(stream).arrayBuffer());
    const base64 = btoa(Array.from(packed, (byte) => String.fromCharCode(byte)).join(""));
    const safe = base64.replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "");
    fragment += `&file=${encodeURIComponent(name)}:${safe}`;
  }
  return fragment;
}

/**
 * Splits a command line into its flag --step, or 0, and the other arguments.
 * @param {string[]} args
 */
export function splitStep(args) {
  const at = args.findIndex((arg) => /^--step(=|$)/.test(arg));
  if (at < 0) return { step: 0, rest: args };
  const isJoined = args[at] !== "--step";
  const step = Number(isJoined ? args[at]?.slice("--step=".length) : args[at + 1]);
  return { step, rest: args.toSpliced(at, isJoined ? 1 : 2) };
}

/** The commands that are repaired. In the arguments of another, a space or a bracket may be meant. */
const linkCommands = ["dash", "lesson", "exercise", "resume"];

/**
 * Returns what separates the words of a command.
 * @type {(command: string, fileNames: string[]) => string | RegExp}
 */
function plusOf(command, fileNames) {
  if (command.includes("+") || fileNames.includes(decodeWord(command))) return "+";
  // Mail may have escaped each +. An address bar turns the spaces of a typed link into %20.
  return /%2B/i.test(command) ? /%2B/i : "%20";
}

/** @type {(command: string, fileNames: string[]) => string[]} */
function decodeCommand(command, fileNames) {
  const repair = (/** @type {string} */ word) => decodeWord(word.replace(gaps, ""));
  const whole = repair(command).replace(trailingPunctuation, "");
  if (linkCommands.includes(whole)) return [whole];
  const words = command.split(plusOf(command, fileNames)).filter(Boolean);
  const repaired = words.map(repair);
  repaired.push(repaired.pop()?.replace(trailingPunctuation, "") ?? "");
  if (!linkCommands.includes(repaired[0] ?? "")) return words.map(decodeWord);
  const bare = (/** @type {string} */ name) => name.replace(/\s/g, "").replace(trailingPunctuation, "");
  return repaired.filter(Boolean).map((word) => {
    const folder = word.startsWith("./") ? "./" : "";
    const file = fileNames.find((name) => bare(folder + name) === bare(word));
    return file ? folder + file : word;
  });
}

/** @param {string} value */
function decodeFormat(value) {
  const digits = value.replace(gaps, "").replace(trailingPunctuation, "");
  if (!/^[1-9]\d*$/.test(digits)) throw new Error(damaged);
  if (Number(digits) > latestFormat) throw new Error(tooNew);
  return Number(digits);
}

/**
 * Decodes a file. A Markdown link may gain or lose a final "_", and the checksum tells which is right.
 * @type {(packed: string, limit: number) => Promise<Uint8Array<ArrayBuffer>>}
 */
async function repairAndInflate(packed, limit) {
  const data = /^[\w-]*/.exec(packed.replace(gaps, "").replace(/\\|%5C/gi, ""))?.[0] ?? "";
  for (const candidate of [data, data.replace(/_$/, ""), data.replace(/__$/, ""), data + "_", data + "-"]) {
    const file = await inflate(candidate, limit);
    if (file) return file;
  }
  throw new Error(damaged);
}

/** @param {string} encoded */
function decodeWord(encoded) {
  try {
    encoded = decodeURIComponent(encoded);
  } catch {
    throw new Error(damaged);
  }
  return checkText(encoded);
}

/**
 * Refuses the characters with which an escape sequence can start. The program escapes them in its
 * results, but some commands print a file as it is.
 * @param {string} text
 */
function checkText(text) {
  if (/[^\P{Cc}\t\n]/u.test(text.replaceAll("\r\n", "\n"))) {
    throw new Error("This link contains control characters, so it was not opened.");
  }
  return text;
}

/**
 * Decodes a file, or returns undefined if it is damaged. It stops as soon as it exceeds the limit.
 * @param {string} packed
 * @param {number} limit in bytes
 */
async function inflate(packed, limit) {
  let size = 0;
  const limiter = new TransformStream({
    transform(chunk, out) {
      size += chunk.length;
      if (size > limit) throw new Error(tooLarge);
      out.enqueue(chunk);
    },
  });
  try {
    const binary = atob(packed.replaceAll("-", "+").replaceAll("_", "/"));
    const bytes = Uint8Array.from(binary, (c) => c.charCodeAt(0));
    // A decompressor inflates a whole chunk at once, to as much as 1,000 times its size.
    let at = 0;
    const chunks = new ReadableStream({
      pull: (out) => (at < bytes.length ? out.enqueue(bytes.slice(at, (at += 1024))) : out.close()),
    });
    const stream = chunks.pipeThrough(new DecompressionStream("deflate")).pipeThrough(limiter);
    return new Uint8Array(await new Response(stream).arrayBuffer());
  } catch {
    if (size > limit) throw new Error(tooLarge);
    return undefined;
  }
}
