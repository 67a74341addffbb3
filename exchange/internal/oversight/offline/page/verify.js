// The verify page: passes an evidence file and a trust file to the Go program, and shows its verdict.

/**
 * @typedef {{proven: boolean, fork: boolean, certificate: string, reason: string, cosigners: number,
 *   report: Bilingual}} Verdict
 */

(async () => {
  const maxEvidence = 256 << 20;
  const maxTrust = 4 << 20;
  const evidenceInput = /** @type {HTMLInputElement} */ (byId('evidence'));
  const trustInput = /** @type {HTMLInputElement} */ (byId('trust'));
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
    } else if (verdict.certificate) {
      showResult('ok', message('proven'), message('proven.certificate', name));
      const number = verdict.certificate.replace(/(.{4})(?=.)/g, '$1 ');
      byId('result').firstElementChild?.append(
        element('p', '', message('proven.number', number)), element('p', '', message('proven.next')));
    } else if (verdict.fork) {
      showResult('wait', message('fork'), message('fork.text', name));
    } else {
      showResult('ok', message('proven'), message('proven.text', name, String(verdict.cosigners)));
    }
    setText(byId('report'), verdict.report);
    // A failure's report is for technical staff: it has a code and English details.
    setText(byId('report-title'), message(verdict.proven ? 'report' : 'report.failed'));
    byId('details').toggleAttribute('open', verdict.proven);
    byId('details').hidden = false;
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
      const verdict = await run.call('check',
        await readFile(evidence, maxEvidence, 'too-large'), await readFile(trust, maxTrust, 'not-trust'),
        fullNumbers.checked);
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
   * Puts each dropped file into its field. A trust file is recognised by its content.
   * @param {File[]} files
   */
  async function accept(files) {
    const isTrust = await Promise.all(files.map(async (file) => {
      const start = await file.slice(0, 8192).text().catch(() => '');
      return /"format"\s*:\s*"xinqiao-trust\//.test(start.replaceAll('\0', '')); // UTF-16 pads ASCII with zeros
    }));
    if (isTrust.filter(Boolean).length > 1 || isTrust.filter((trust) => !trust).length > 1) {
      byId('details').hidden = true;
      byId('result').replaceChildren(element('p', 'note', message('need.one')));
      return;
    }
    files.forEach((file, i) => {
      const transfer = new DataTransfer();
      transfer.items.add(file);
      (isTrust[i] ? trustInput : evidenceInput).files = transfer.files;
    });
    await check();
  }

  await startPage();
  evidenceInput.addEventListener('change', check);
  trustInput.addEventListener('change', check);
  fullNumbers.addEventListener('change', check);
  document.addEventListener('dragover', (event) => event.preventDefault());
  document.addEventListener('drop', (event) => {
    event.preventDefault();
    void accept([...event.dataTransfer?.files ?? []]);
  });
})();
