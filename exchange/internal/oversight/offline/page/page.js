'use strict';
// Shared by both pages: messages in two languages, DOM helpers and the worker that runs the Go program.
/* exported byId, element, showProblem, Program, readFile, startPage, remember, setTitle */

/** @typedef {{ZH: string, EN: string}} Bilingual A text in both languages, as Go's lang.Text. */

/** @type {{messages: Record<string, Bilingual>, worker: string}} */
const pageData = JSON.parse(byId('data').textContent ?? '');

/** @type {WeakMap<Element, Bilingual>} The elements whose text follows the language. */
const texts = new WeakMap();

/** @type {'ZH' | 'EN'} */
let language = recall('language') === 'EN' ? 'EN' : 'ZH';

let titleKey = 'title';

/** An error that the page explains with the message "problem.KEY". */
class Problem extends Error {
  /**
   * @param {string} key
   * @param {...string} values Replace {0}, {1} and so on in the message.
   */
  constructor(key, ...values) {
    super(key);
    this.values = values;
  }
}

/**
 * @param {string} id
 * @returns {HTMLElement}
 */
function byId(id) {
  return /** @type {HTMLElement} */ (document.getElementById(id));
}

/**
 * Stores a preference, if the browser lets a local file do so.
 * @param {string} key
 * @param {string} value
 */
function remember(key, value) {
  try {
    localStorage.setItem(`xinqiao.${key}`, value);
  } catch {
    // The page works without it.
  }
}

/**
 * @param {string} key
 * @returns {string} The stored preference, or "".
 */
function recall(key) {
  try {
    return localStorage.getItem(`xinqiao.${key}`) ?? '';
  } catch {
    return '';
  }
}

/**
 * @param {string} key
 * @param {...string} values Replace {0}, {1} and so on.
 * @returns {Bilingual}
 */
function message(key, ...values) {
  const {ZH, EN} = pageData.messages[key];
  const fill = (/** @type {string} */ text) => text.replace(/\{(\d)\}/g, (_, i) => values[i]);
  return {ZH: fill(ZH), EN: fill(EN)};
}

/**
 * @param {Element} target
 * @param {Bilingual} text
 */
function setText(target, text) {
  texts.set(target, text);
  target.textContent = '';
  // Go's signing.Names puts these marks around a name that only the node vouches for.
  text[language].split(/(〖[^〖〗\n]*〗)/).forEach((part, i) => {
    target.append(i % 2 ? element('bdi', 'name', [part]) : part);
  });
}

/** @param {string} key The message that the browser's tab shows. */
function setTitle(key) {
  titleKey = key;
  document.title = message(key)[language];
}

/**
 * Creates an element. Strings become text nodes, never markup.
 * @param {string} tag
 * @param {string} className
 * @param {Bilingual | (Node | string)[]} content
 * @returns {HTMLElement}
 */
function element(tag, className, content) {
  const created = document.createElement(tag);
  created.className = className;
  if (Array.isArray(content)) {
    content.forEach((child) => created.append(child));
  } else {
    setText(created, content);
  }
  return created;
}

/** Shows every text in the current language. */
function translate() {
  document.documentElement.lang = language === 'ZH' ? 'zh-CN' : 'en';
  byId('language').lang = language === 'ZH' ? 'en' : 'zh-CN';
  setTitle(titleKey);
  for (const target of document.querySelectorAll('*')) {
    const key = target.getAttribute('data-t');
    const text = key ? message(key) : texts.get(target);
    if (text) {
      setText(target, text);
    }
  }
}

/**
 * Explains an error at the top of the page.
 * @param {unknown} [error] Without it, the last explanation is removed.
 */
function showProblem(error) {
  const box = byId('problem');
  box.hidden = !error;
  if (!error) {
    return;
  }
  const known = error instanceof Problem && `problem.${error.message}` in pageData.messages;
  setText(box, known ? message(`problem.${error.message}`, ...error.values) : message('problem.internal'));
  box.scrollIntoView({block: 'nearest'});
}

/**
 * @param {File} file
 * @param {number} limit The largest size in bytes.
 * @param {string} tooLarge The key of the problem with a larger file.
 * @returns {Promise<Uint8Array>}
 */
async function readFile(file, limit, tooLarge) {
  if (file.size > limit) {
    throw new Problem(tooLarge);
  }
  try {
    return new Uint8Array(await file.arrayBuffer());
  } catch {
    throw new Problem('unreadable', file.name);
  }
}

/** One run of the Go program. Stopping it discards its memory. */
class Program {
  /** @type {WebAssembly.Module} */
  static module;
  /** @type {string} */
  static scriptURL;

  /** Unpacks and compiles the program that the page contains. */
  static async load() {
    const text = atob(byId('program').textContent ?? '');
    const packed = new Uint8Array(text.length);
    for (let i = 0; i < text.length; i++) {
      packed[i] = text.charCodeAt(i);
    }
    const unpacked = new Blob([packed]).stream().pipeThrough(new DecompressionStream('gzip'));
    Program.module = await WebAssembly.compile(await new Response(unpacked).arrayBuffer());
    const url = URL.createObjectURL(new Blob([pageData.worker], {type: 'text/javascript'}));
    const policy = window.trustedTypes?.createPolicy('worker', {createScriptURL: () => url});
    Program.scriptURL = policy?.createScriptURL(url) ?? url;
  }

  constructor() {
    this.worker = new Worker(Program.scriptURL);
    this.worker.postMessage(Program.module);
  }

  /**
   * Calls a Go function. After stop, the promise never settles.
   * @param {string} name
   * @param {...unknown} args
   * @returns {Promise<any>}
   */
  async call(name, ...args) {
    const {port1, port2} = new MessageChannel();
    this.worker.postMessage({name, args}, [port2]);
    const {data} = await new Promise((resolve) => (port1.onmessage = resolve));
    port1.close();
    if (data.problem) {
      throw new Problem(data.problem);
    }
    return JSON.parse(data.result);
  }

  stop() {
    this.worker.terminate();
  }
}

/** Loads the program and shows the page. If the browser cannot run it, the page says what to use instead. */
async function startPage() {
  translate();
  try {
    await Program.load();
  } catch (error) {
    byId('loading').hidden = true;
    byId('unsupported').hidden = false;
    throw error;
  }
  byId('language').addEventListener('click', () => {
    language = language === 'ZH' ? 'EN' : 'ZH';
    remember('language', language);
    translate();
  });
  byId('loading').hidden = true;
  byId('page').hidden = byId('language').hidden = false;
}
