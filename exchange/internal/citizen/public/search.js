/* global document */

/** @param {string} text whose letter case, width and invisible characters do not matter */
const fold = (text) => text.normalize('NFKC').toLowerCase().replace(/\p{Cf}/gu, '');
const searchBox = /** @type {HTMLInputElement} */ (document.getElementById('search'));
const cards = Array.from(document.querySelectorAll('section'),
    (card) => ({card, text: fold(`${card.textContent} ${card.dataset.other}`)}));

/** Shows the catalogue items that contain every word of the search. */
function filterCards() {
  const terms = fold(searchBox.value).split(/[\s,;、。]+/);
  const found = cards.filter(({card, text}) => !card.toggleAttribute('hidden', !terms.every((t) => text.includes(t))));
  document.querySelectorAll('#found')[0].textContent = String(found.length);
}

searchBox.addEventListener('input', filterCards);
document.querySelectorAll('.search')[0].removeAttribute('hidden');
filterCards();
