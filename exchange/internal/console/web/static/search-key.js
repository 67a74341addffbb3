/* global document, Element */
// Pressing "/" moves to the page's search box, or opens the ledger search. No page needs this script to work.
let edited = false;

document.addEventListener('input', () => {
  edited = true;
});

document.addEventListener('keydown', (event) => {
  const typing = event.target instanceof Element && event.target.closest('input, textarea, select') !== null;
  if (event.key !== '/' || event.ctrlKey || event.metaKey || event.altKey || typing) {
    return;
  }
  /** @type {HTMLInputElement | null} */
  const box = document.querySelector('main input[type="search"]');
  if (box) {
    event.preventDefault();
    box.focus();
    box.select();
  } else if (!edited && document.querySelector('.menu a[href="/console/ledger"]')) { // leaving would lose the input
    event.preventDefault();
    document.location.assign('/console/ledger#q');
  }
});

export {}; // a module, so that its names are its own
