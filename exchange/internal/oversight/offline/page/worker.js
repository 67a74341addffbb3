// Runs the page's Go program in a Web Worker. The build puts Go's wasm_exec.js in front of this file.
// The first message is the compiled program. Each later one is a call, with a port for the reply.

/** @type {Promise<void> | undefined} */
let started;

/** @param {WebAssembly.Module} module */
async function start(module) {
  const go = new Go();
  void go.run(await WebAssembly.instantiate(module, go.importObject));
}

self.onmessage = async ({data, ports}) => {
  if (!started) {
    started = start(data);
    return;
  }
  try {
    await started;
    ports[0].postMessage(program[data.name](...data.args) ?? {problem: 'internal'});
  } catch {
    ports[0].postMessage({problem: 'internal'});
  }
};
