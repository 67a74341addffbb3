// The verify page: passes an evidence file and a trust file to the Go program, and shows its verdict.

/**
 * @typedef {{count: number, omitted: number, retracted: Record<string, number[]>}} Responses
 * @typedef {{proven: boolean, partial: boolean, fork: boolean, certificate: string, responses?: Responses,
 *   reason: string, cosigners: number, report: Bilingual, stamp?: {verdict: string, summary: Bilingual}}} Verdict
 */

(async () => {
  const maxEvidence = 256 << 20;
  const maxTrust = 4 << 20;
  const maxStamp = 4 << 20;
  const evidenceInput = /** @type {HTMLInputElement} */ (byId('evidence'));
  const trustInput = /** @type {HTMLInputElement} */ (byId('trust'));
  const stampInput = /** @type {HTMLInputElement} */ (byId('stamp'));
  const rootsInput = /** @type {HTMLInputElement} */ (byId('stamp-roots'));
  const fullNumbers = /** @type {HTMLInputElement} */ (byId('full-numbers'));

  /** @type {Record<string, string>} The message for each reason that does not mean a changed or incomplete file. */
  const explanations = {
    'trust': 'failed.trust',
    'origin': 'failed.other-ledger',
    'certificate': 'failed.signer',
    'member': 'failed.signer',
    'membership': 'failed.signer',
    'checkpoint-quorum': 'failed.quorum',
    'format': 'failed.format',
    'rules': 'failed.decision',
    'decision': 'failed.decision',
    'judge-split': 'failed.decision',
    'altered': 'failed.altered',
    'issuer': 'failed.issuer',
    'expired': 'failed.expired',
    'fork': 'failed.fork',
    'contradiction': 'failed.fork',
    'nobody-convicted': 'failed.fork',
  };

  /** @type {Program | undefined} The check of the files that were chosen last. */
  let running;

  /**
   * @param {string} style
   * @param {Bilingual} heading
   * @param {Bilingual} text
   */
  function showResult(style, heading, text) {
    byId('result').replaceChildren(
      element('section', `card verdict ${style}`, [element('h2', '', heading), element('p', '', text)]));
  }

  /**
   * @param {Verdict} verdict
   * @param {string} name The evidence file's name.
   */
  function showVerdict(verdict, name) {
    if (!verdict.proven) {
      showResult('bad', message('failed'), message(explanations[verdict.reason] ?? 'failed.changed', name));
    } else if (verdict.partial) {
      showResult('wait', message('partial'), message('partial.text', name, String(verdict.cosigners)));
    } else if (verdict.certificate) {
      showResult('ok', message('proven'), message('proven.certificate', name));
      const number = verdict.certificate.replace(/(.{4})(?=.)/g, '$1 ');
      byId('result').firstElementChild?.append(
        element('p', '', message('proven.number', number)), element('p', '', message('proven.next')));
    } else if (verdict.responses) {
      showResponses(verdict.responses, name);
    } else if (verdict.fork) {
      showResult('wait', message('fork'), message('fork.text', name));
    } else {
      showResult('ok', message('proven'), message('proven.text', name, String(verdict.cosigners)));
    }
    if (verdict.stamp) {
      showStamp(verdict.stamp, verdict.partial);
    }
    setText(byId('report'), verdict.report);
    // A failure's report is for technical staff: it has a code and English details.
    setText(byId('report-title'), message(verdict.proven ? 'report' : 'report.failed'));
    byId('details').toggleAttribute('open', verdict.proven);
    byId('details').hidden = false;
  }

  /**
   * Shows the verdict on a proven response certificate.
   * @param {Responses} responses
   * @param {string} name
   */
  function showResponses({count, omitted, retracted}, name) {
    showResult('ok', message('proven'), message('proven.responses', name, String(count)));
    const card = byId('result').firstElementChild;
    for (const [how, numbers] of Object.entries(retracted)) {
      card?.append(element('p', 'note', message(`proven.${how}`, numbers.join(', '))));
    }
    if (omitted > 0) {
      card?.append(element('p', '', message('proven.omitted', String(omitted))));
    }
    card?.append(element('p', '', message('proven.past')));
  }

  /**
   * Shows a time-stamp's verdict above that of the evidence, or below it if the file is partial. Nothing is green
   * unless the stamp is valid.
   * @param {{verdict: string, summary: Bilingual}} stamp
   * @param {boolean} partial
   */
  function showStamp({verdict, summary}, partial) {
    const style = {valid: 'ok', invalid: 'bad'}[verdict] ?? 'wait';
    if (style !== 'ok') {
      byId('result').firstElementChild?.classList.remove('ok');
    }
    byId('result')[partial ? 'append' : 'prepend'](element('section', `card verdict ${style}`,
      [element('h2', '', message(`stamp.${verdict}`)), element('p', '', summary)]));
  }

  /**
   * Recognises a PDF, PNG, JPEG, GIF, WebP or HEIF file by its first bytes.
   * @param {File} file
   * @returns {Promise<boolean>}
   */
  async function isPicture(file) {
    const start = await file.slice(0, 12).arrayBuffer().catch(() => new ArrayBuffer(0));
    const text = String.fromCharCode(...new Uint8Array(start));
    return /^(%PDF|\x89PNG|\xff\xd8\xff|GIF8|RIFF.{4}WEBP|.{4}ftyp)/s.test(text);
  }

  async function check() {
    running?.stop();
    running = undefined;
    showProblem();
    byId('details').hidden = true;
    byId('result').replaceChildren();
    const evidence = evidenceInput.files?.[0];
    const trust = trustInput.files?.[0];
    const picture = evidence && await isPicture(evidence);
    if (evidence !== evidenceInput.files?.[0] || trust !== trustInput.files?.[0]) {
      return; // a later choice has its own check
    }
    if (picture) {
      showResult('wait', message('picture'), message('picture.text', evidence.name));
      return;
    }
    if (!evidence || !trust) {
      byId('result').replaceChildren(element('p', 'note', message(evidence ? 'need.trust' : 'need.evidence')));
      return;
    }
    showResult('', message('checking'), message('checking.text', evidence.name));
    const run = running = new Program();
    try {
      const stamp = stampInput.files?.[0];
      const roots = await Promise.all([...rootsInput.files ?? []].map((file) => readFile(file, maxStamp, 'not-root')));
      const verdict = await run.call('check',
        await readFile(evidence, maxEvidence, 'too-large'), await readFile(trust, maxTrust, 'not-trust'),
        fullNumbers.checked, stamp && await readFile(stamp, maxStamp, 'not-stamp'), roots);
      if (run === running) {
        showVerdict(verdict, evidence.name);
      }
    } catch (error) {
      if (run === running) {
        byId('result').replaceChildren();
        showProblem(error);
      }
    }
    run.stop();
  }

  /**
   * Recognises a trust file or a stamp file by its content, and a certificate by its content or name.
   * @param {File} file
   * @returns {Promise<HTMLInputElement>} The field for the file.
   */
  async function fieldFor(file) {
    const text = await file.slice(0, 8192).text().catch(() => '');
    const start = text.replaceAll('\0', ''); // UTF-16 pads ASCII with zeros
    const format = /"format"\s*:\s*"xinqiao-(trust|timestamp)\//.exec(start)?.[1];
    if (format) {
      return format === 'trust' ? trustInput : stampInput;
    }
    const isRoot = /\.(pem|crt|cer|der|p7b)$/i.test(file.name) || /^[^<{]*-----BEGIN CERTIFICATE/.test(start);
    return isRoot ? rootsInput : evidenceInput;
  }

  /**
   * Puts each dropped file into its field.
   * @param {File[]} files
   */
  async function accept(files) {
    const fields = await Promise.all(files.map(fieldFor));
    if (fields.some((field, i) => !field.multiple && fields.indexOf(field) < i)) {
      byId('details').hidden = true;
      byId('result').replaceChildren(element('p', 'note', message('need.one')));
      return;
    }
    for (const field of new Set(fields)) {
      const transfer = new DataTransfer();
      files.filter((_, i) => fields[i] === field).forEach((file) => transfer.items.add(file));
      field.files = transfer.files;
      field.closest('details')?.setAttribute('open', '');
    }
    await check();
  }

  await startPage();
  for (const input of [evidenceInput, trustInput, stampInput, rootsInput, fullNumbers]) {
    input.addEventListener('change', check);
  }
  byId('stamp-remove').addEventListener('click', () => {
    stampInput.value = '';
    rootsInput.value = '';
    void check();
  });
  document.addEventListener('dragover', (event) => event.preventDefault());
  document.addEventListener('drop', (event) => {
    event.preventDefault();
    void accept([...event.dataTransfer?.files ?? []]);
  });
})();
