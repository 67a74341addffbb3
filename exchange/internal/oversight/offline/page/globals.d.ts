// Types that the scripts use and TypeScript's DOM library lacks.

/** Go's runtime, from wasm_exec.js. */
declare class Go {
  importObject: WebAssembly.Imports;
  run(instance: WebAssembly.Instance): Promise<void>;
}

/** The functions that the Go program exports with package bridge. */
declare const program: Record<string, (...args: unknown[]) => {result?: string, problem?: string} | undefined>;

interface Window {
  trustedTypes?: {
    createPolicy(name: string, rules: {createScriptURL(url: string): string}): {createScriptURL(url: string): string};
  };
}
