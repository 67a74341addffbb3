// The signer page: carries messages between the node and the Go program, which holds the key and decides what it signs.

/**
 * @typedef {{op: string, text: Bilingual}} Line
 * @typedef {{name: string, removed: boolean, roster: boolean, text: Bilingual, diff: Line[] | null}} FileView
 * @typedef {{title: Bilingual, op: string, lines: Line[]}} Section
 * @typedef {{label: Bilingual, value: Bilingual, detail?: string}} Row
 * @typedef {object} View Go's signing.View.
 * @property {Bilingual} title
 * @property {Bilingual[] | null} warnings
 * @property {Row[]} rows
 * @property {FileView[] | null} files
 * @property {Section[] | null} sections
 * @property {boolean} confirmed
 * @typedef {object} Display Go's signer.Display.
 * @property {string} officer
 * @property {string} role
 * @property {number} serial
 * @property {View | null} view
 * @property {string} refusal
 * @property {boolean} colleague
 */

(async () => {
  const idleLimit = 15 * 60_000;
  const requestTimeout = 60_000;
  const connectTimeout = 10_000;
  const retryDelay = 3_000;
  const pollInterval = 250; // at least, even if the node does not wait
  const armDelay = 600; // a request that has just appeared must not receive a click meant for something else
  const maxKeyFile = 64 << 10;

  const keyInput = /** @type {HTMLInputElement} */ (byId('key'));
  const passphraseInput = /** @type {HTMLInputElement} */ (byId('passphrase'));
  const addressInput = /** @type {HTMLInputElement} */ (byId('address'));
  const unlockButton = /** @type {HTMLButtonElement} */ (byId('unlock'));

  /** An unlocked key and its node. */
  class Session {
    program = new Program();
    host = '';
    closed = false;
    serial = 0; // of the request on the page
    answered = 0; // serial of the last request that the officer answered

    get origin() {
      return `https://${this.host}`;
    }

    /**
     * Fetches a challenge, has a Go function sign it, and sends the result.
     * @param {string} path
     * @param {string} name The Go function.
     * @param {...unknown} args
     * @returns {Promise<string>} The node's reply.
     */
    async send(path, name, ...args) {
      const challenge = await this.post(path, '{}', connectTimeout);
      return this.post(path, JSON.stringify(await this.program.call(name, challenge, ...args)), requestTimeout);
    }

    /**
     * @param {string} path
     * @param {string} body
     * @param {number} timeout
     */
    async post(path, body, timeout) {
      let response, text;
      try {
        response = await request(this.origin + path, {method: 'POST', body, redirect: 'error'}, timeout);
        text = await response.text();
      } catch {
        throw new Problem('disconnected', this.origin);
      }
      if (!response.ok) {
        const refusal = response.headers.get('Xinqiao-Refusal');
        throw new Problem(refusal ? `refused.${refusal}` : 'status', this.origin, String(response.status));
      }
      return text;
    }

    /**
     * @param {boolean} wait Whether to wait for a change.
     * @returns {Promise<Display>}
     */
    async poll(wait) {
      return this.program.call('receive', await this.send('/signing', 'poll', wait));
    }

    /**
     * Finds out why the node cannot be reached. Browsers hide the cause, but a node answers plain HTTP with an error
     * page, which shows that only TLS fails. The probes carry no data.
     */
    async diagnose() {
      const answers = (/** @type {string} */ url) =>
        request(url, {mode: 'no-cors'}, connectTimeout / 2).then(() => true, () => false);
      const port = new URL(this.origin).port ? '' : ':443';
      const [secure, plain] = await Promise.all([`${this.origin}/healthz`, `http://${this.host}${port}/`].map(answers));
      return new Problem(secure ? 'no-signing' : plain ? 'certificate' : 'unreachable', this.origin);
    }

    /** Discards the key. */
    close() {
      this.closed = true;
      this.program.stop();
    }
  }

  /** @type {Session} Locked until the form is submitted. */
  let session;
  let lastInput = 0;

  /**
   * @param {string} url
   * @param {RequestInit} options
   * @param {number} timeout
   */
  function request(url, options, timeout) {
    const abort = new AbortController();
    setTimeout(() => abort.abort(), timeout);
    return fetch(url, {...options, credentials: 'omit', cache: 'no-store', signal: abort.signal});
  }

  /** @param {number} milliseconds */
  function sleep(milliseconds) {
    return new Promise((resolve) => setTimeout(resolve, milliseconds));
  }

  /** @param {SubmitEvent} event */
  async function unlock(event) {
    event.preventDefault();
    showProblem();
    unlockButton.disabled = true;
    byId('unlocking').hidden = false;
    try {
      const file = await readFile(/** @type {FileList} */ (keyInput.files)[0], maxKeyFile, 'not-keyring');
      const {host, fingerprint} =
        await session.program.call('unlock', file, passphraseInput.value, addressInput.value);
      session.host = host;
      const display = await session.poll(false);
      passphraseInput.value = '';
      remember('address', addressInput.value = session.origin);
      byId('node').textContent = session.origin;
      byId('fingerprint').textContent = fingerprint;
      showUnlocked(true);
      byId('login').focus();
      show(display);
      void watch(session);
    } catch (error) {
      const failed = session;
      failed.close();
      session = new Session();
      const key = error instanceof Problem ? error.message : '';
      showProblem(key === 'disconnected' ? await failed.diagnose() : error);
      if (key === 'passphrase') {
        passphraseInput.focus();
        passphraseInput.select();
      }
    }
    unlockButton.disabled = false;
    byId('unlocking').hidden = true;
  }

  /** @param {SubmitEvent} event */
  async function createKey(event) {
    event.preventDefault();
    showProblem();
    const [first, second, button] =
      ['new-passphrase', 'repeated', 'create'].map((id) => /** @type {HTMLInputElement} */ (byId(id)));
    const program = new Program();
    button.disabled = true;
    try {
      const key = await program.call('create', first.value, second.value);
      for (const name of ['file', 'public']) {
        byId(`save-${name}`).setAttribute('href', `data:application/octet-stream;base64,${key[name]}`);
      }
      first.value = second.value = '';
      byId('new-fingerprint').textContent = key.fingerprint;
      byId('creating').hidden = true;
      byId('created').hidden = false;
      byId('created').focus();
    } catch (error) {
      showProblem(error);
    }
    program.stop();
    button.disabled = false;
  }

  /** @param {boolean} unlocked */
  function showUnlocked(unlocked) {
    lastInput = Date.now();
    byId('locked').hidden = byId('new').hidden = unlocked;
    byId('unlocked').hidden = !unlocked;
    byId('idle').hidden = byId('opened').hidden = byId('outcome').hidden = true;
    byId('request').replaceChildren();
    byId('empty').hidden = false;
    setTitle('title');
    showProblem();
  }

  function lock() {
    session.close();
    session = new Session();
    showUnlocked(false);
    passphraseInput.focus();
  }

  /** Compares clock times, because timers stop while a computer sleeps. */
  function lockIfIdle() {
    if (!byId('unlocked').hidden && Date.now() - lastInput >= idleLimit) {
      lock();
      byId('idle').hidden = false;
    }
  }

  /**
   * Shows each new request until the session is closed.
   * @param {Session} watched
   */
  async function watch(watched) {
    for (let failing = false; !watched.closed;) {
      try {
        const earliest = sleep(pollInterval);
        const display = await watched.poll(!failing);
        if (watched.closed) {
          return;
        }
        if (failing) {
          showProblem();
        }
        failing = false;
        show(display);
        await earliest;
      } catch (error) {
        if (!watched.closed && !failing) {
          showProblem(error);
        }
        failing = true;
        await sleep(retryDelay);
      }
    }
  }

  async function logIn() {
    const current = session;
    showProblem();
    try {
      const {code} = JSON.parse(await current.send('/login', 'logIn'));
      if (current.closed) {
        return;
      }
      const link = /** @type {HTMLAnchorElement} */ (byId('console'));
      link.href = `${current.origin}/console/login?code=${encodeURIComponent(code)}`;
      byId('opened').hidden = false;
      window.open(link.href, '_blank', 'noopener');
    } catch (error) {
      showProblem(error);
    }
  }

  /** @param {Display} display */
  function show({officer, role, serial, view, refusal, colleague}) {
    const known = ['audit', 'security', 'owner', 'system', 'clerk'].includes(role);
    setText(byId('officer'), message(known ? `role.${role}` : 'role.other', officer));
    if (serial === session.serial) {
      return;
    }
    if (serial) {
      byId('outcome').hidden = true;
    } else if (session.answered !== session.serial) {
      showOutcome('unknown');
    }
    session.serial = serial;
    setTitle(colleague ? 'title.colleague' : serial ? 'title.waiting' : 'title');
    byId('empty').hidden = serial !== 0;
    byId('request').replaceChildren();
    if (serial) {
      const heading = element('h2', '', view ? view.title : message('refused'));
      const content = view ? viewElements(view) : [element('p', 'alert', message(refusal))];
      content.push(buttons(serial, view !== null));
      byId('request').append(element('section', 'card request', [heading, ...content]));
      heading.tabIndex = -1;
      heading.focus();
    }
  }

  /** @param {View} view */
  function viewElements(view) {
    const parts = [
      ...(view.warnings ?? []).map((warning) => element('p', 'note', warning)),
      ...(view.sections ? sectionElements(view.sections, view.confirmed) : []),
      element('dl', 'facts', view.rows.flatMap(rowElements)),
    ];
    if (parts.some((part) => part.querySelector('.name'))) {
      parts.unshift(element('p', 'hint', message('names')));
    }
    if (view.files) {
      const files = [...view.files.filter((file) => file.diff), ...view.files.filter((file) => !file.diff)];
      parts.push(folded('exact', message('exact'), files.map(fileElement)));
    }
    return [element('p', '', message('request.text', session.origin)), ...parts];
  }

  /** @param {Row} row */
  function rowElements({label, value, detail}) {
    const content = [element('span', '', value)];
    if (detail) {
      content.push(folded('', message('detail'), [element('code', '', [detail])]));
    }
    return [element('dt', '', label), element('dd', '', content)];
  }

  /**
   * Counts and shows the changes, and folds the rest away.
   * @param {Section[]} sections
   * @param {boolean} confirmed Whether the previous version can be trusted.
   */
  function sectionElements(sections, confirmed) {
    const render = (/** @type {Section} */ section) => sectionElement(section, confirmed);
    const having = (/** @type {string} */ op) => sections.filter((section) => section.op === op);
    const counts = ['added', 'changed', 'removed'].map((op) => String(having(op).length));
    const parts = [
      element('p', 'counts', message('sections.counts', ...counts)),
      ...sections.filter(({op}) => op !== 'kept').map(render),
    ];
    const kept = having('kept');
    if (kept.length) {
      parts.push(folded('unchanged', message('sections.kept', String(kept.length)), kept.map(render)));
    }
    return parts;
  }

  /**
   * Shows the changed sentences before the others.
   * @param {Section} section
   * @param {boolean} confirmed Whether the others may be folded away.
   */
  function sectionElement({title, op, lines}, confirmed) {
    const heading = [element('span', 'badge', message(`section.${op}`)), ' ', element('span', '', title)];
    const parts = [element('h3', '', heading)];
    const changes = lines.filter((line) => line.op !== 'kept');
    const rest = lines.filter((line) => line.op === 'kept');
    if (op === 'kept' || !confirmed || !rest.length) {
      parts.push(diffElement([...changes, ...rest]));
      return element('div', 'sentences', parts);
    }
    if (changes.length) {
      parts.push(diffElement(changes));
    }
    parts.push(folded('rest', message('lines.kept', String(rest.length)), [diffElement(rest)]));
    return element('div', 'sentences', parts);
  }

  /**
   * @param {string} className
   * @param {Bilingual} summary
   * @param {HTMLElement[]} content
   */
  function folded(className, summary, content) {
    return element('details', className, [element('summary', '', summary), ...content]);
  }

  /** @param {Line[]} lines */
  function diffElement(lines) {
    const tags = /** @type {Record<string, string>} */ ({added: 'ins', removed: 'del'});
    return element('div', 'diff', lines.map((line) => element(tags[line.op] ?? 'span', line.op, line.text)));
  }

  /** @param {FileView} file */
  function fileElement({name, removed, roster, text, diff}) {
    const state = removed ? 'removed' : diff ? 'changed' : 'same';
    const parts = [element('h3', '', roster ? message(`roster.${state}`) : message(`file.${state}`, name))];
    if (diff) {
      parts.push(diffElement(diff));
    }
    if (!removed) {
      parts.push(element('p', 'hint', message('file.all')), element('pre', '', text));
    }
    return element('div', '', parts);
  }

  /**
   * @param {number} serial
   * @param {boolean} signable
   */
  function buttons(serial, signable) {
    const list = (signable ? ['sign', 'decline'] : ['decline']).map((action) => {
      const style = action === 'sign' ? 'primary' : '';
      const button = /** @type {HTMLButtonElement} */ (element('button', style, message(action)));
      button.id = action;
      button.addEventListener('click', async () => {
        enable(false);
        enable(await answer(serial, action === 'sign'));
      });
      return button;
    });
    const enable = (/** @type {boolean} */ enabled) => list.forEach((button) => (button.disabled = !enabled));
    enable(false);
    setTimeout(enable, armDelay, true);
    return element('div', 'buttons', list);
  }

  /**
   * @param {number} serial
   * @param {boolean} sign
   * @returns {Promise<boolean>} Whether the request may still be waiting.
   */
  async function answer(serial, sign) {
    const current = session;
    showProblem();
    current.answered = serial;
    try {
      const {state} = JSON.parse(await current.send('/signing', 'answer', serial, sign));
      if (!current.closed && [0, serial].includes(current.serial)) {
        showOutcome(state);
        byId('outcome').focus();
      }
      return state === 'waiting';
    } catch (error) {
      showProblem(error);
      return true;
    }
  }

  /** @param {string} state One of Go's signing.State. */
  function showOutcome(state) {
    const styles = new Map(
      Object.entries({done: 'done', running: 'done', declined: 'note', waiting: 'alert', failed: 'alert'}));
    const box = byId('outcome');
    box.className = styles.get(state) ?? 'note';
    setText(box, message(`outcome.${styles.has(state) ? state : 'unknown'}`));
    box.hidden = false;
  }

  await startPage();
  if (location.protocol !== 'file:') {
    byId('locked').hidden = byId('new').hidden = true;
    showProblem(new Problem('served'));
    return;
  }
  session = new Session();
  addressInput.value = recall('address');
  byId('locked').addEventListener('submit', unlock);
  byId('creating').addEventListener('submit', createKey);
  byId('login').addEventListener('click', logIn);
  byId('lock').addEventListener('click', lock);
  setInterval(lockIfIdle, 1000);
  for (const type of ['pointerdown', 'keydown', 'wheel']) {
    document.addEventListener(type, () => {
      lockIfIdle();
      lastInput = Date.now();
    }, {capture: true, passive: true});
  }
})();
