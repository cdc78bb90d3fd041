// A worker that downloads, decompresses and compiles the program, all at the same time. The page's
// own thread starts xterm.js meanwhile.

/** @type {(message: FromLoader) => void} */
const post = (message) => postMessage(message);

/** The size of the download. Content-Length will not do, since a host may compress it again. */
let size = 0;

async function get(/** @type {string} */ url) {
  const response = await fetch(url);
  if (!response.ok) throw new Error(`${url}: HTTP status ${response.status}`);
  return response;
}

async function loadIndex() {
  /** @type {Site} */
  const site = await (await get("site.json")).json();
  size = site.size;
  post({ type: "site", site });
}

async function loadProgram() {
  let received = 0;
  const progress = new TransformStream({
    transform(/** @type {Uint8Array} */ chunk, out) {
      out.enqueue(chunk);
      received += chunk.length;
      if (size > 0) post({ type: "progress", fraction: received / size });
    },
  });
  const { body } = await get("conclave.bin");
  const [head, whole] = (body ?? new ReadableStream()).pipeThrough(progress).tee();
  const reader = head.getReader();
  const isPacked = (await reader.read()).value?.[0] !== 0; // a module starts with 0, and gzip does not
  void reader.cancel();
  // If the host says Content-Encoding: gzip, the browser has already decompressed the file.
  const wasm = isPacked ? whole.pipeThrough(new DecompressionStream("gzip")) : whole;
  return WebAssembly.compileStreaming(new Response(wasm, { headers: { "Content-Type": "application/wasm" } }));
}

Promise.all([loadProgram(), loadIndex()]).then(([program]) => post({ type: "program", program }), reportError);
