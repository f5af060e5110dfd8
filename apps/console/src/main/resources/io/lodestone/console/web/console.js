// Keeps pages live, fills in slow details, and makes the slider and the watch work. Everything else works without it.
// Users' data only ever become text nodes.
'use strict';

const $ = (selector) => document.querySelector(selector);
const $$ = (selector) => [...document.querySelectorAll(selector)];
const isPaused = () => document.hidden || $('#pause').ariaPressed === 'true';
const timeText = (seconds) => new Date(1000 * seconds).toISOString().replace(/T(.*)\..*/, ' $1 UTC');

function element(tag, className, ...children) {
  const made = Object.assign(document.createElement(tag), {className});
  made.append(...children);
  return made;
}

// Changes only what differs, so that focus and selection stay.
function morph(old, fresh) {
  if (old.isEqualNode(fresh)) return;
  if (old.nodeType !== Node.ELEMENT_NODE || old.nodeName !== fresh.nodeName || old.id !== fresh.id) {
    old.replaceWith(fresh);
    return;
  }
  for (const name of old.getAttributeNames()) if (!fresh.hasAttribute(name)) old.removeAttribute(name);
  for (const {name, value} of fresh.attributes) old.setAttribute(name, value);
  const children = [...fresh.childNodes];
  children.forEach((child, i) => (old.childNodes[i] ? morph(old.childNodes[i], child) : old.append(child)));
  while (old.childNodes.length > children.length) old.lastChild.remove();
}

async function refresh() {
  const source = $('[data-source]')?.dataset.source ?? location.href; // "10 minutes ago" must not move
  const response = await fetch(source, {signal: AbortSignal.timeout(20000)});
  if (response.redirected || response.status === 404) return location.reload(); // the login or the job has ended
  const page = new DOMParser().parseFromString(await response.text(), 'text/html');
  if (!response.ok) return showFailure(page);
  const focused = document.activeElement.getAttribute('href');
  for (const region of $$('[data-live]')) morph(region, page.getElementById(region.id));
  if (focused && document.activeElement === document.body) $$('main a').find((a) => a.getAttribute('href') === focused)?.focus();
  showCopyButtons();
  $$('[data-details]').forEach(loadDetails);
}

// Fills in what is slow to read, after the page is shown. If that fails, the page stays as it is.
async function loadDetails(region) {
  while (region.dataset.details) {
    const source = region.dataset.details;
    delete region.dataset.details;
    const page = await fetch(source).then((response) => response.text(), () => '');
    const fresh = new DOMParser().parseFromString(page, 'text/html').getElementById(region.id);
    if (fresh) morph(region, fresh);
  }
}

// Draws the deletions and marks below the slider. Each is a link to its point in time.
async function loadTicks(ticks, slider) {
  for (let complete = false; !complete; ) {
    const found = await fetch(ticks.dataset.moments).then((response) => response.json(), () => ({}));
    if (!found.moments) return;
    ticks.replaceChildren(...found.moments.toReversed().map((moment) => tick(ticks, slider, moment)));
    complete = found.complete;
  }
}

function tick(ticks, slider, moment) {
  const seconds = Date.parse(moment.at) / 1000;
  const target = new URL(ticks.dataset.target, location.href);
  target.searchParams.set('at', moment.revision);
  const link = Object.assign(element('a', `tick ${moment.kind}`), {href: target, tabIndex: -1});
  link.title = link.ariaLabel = `${timeText(seconds)}: ${moment.text}`;
  link.style.left = `${100 * Math.max(0, Math.min(1, (seconds - slider.min) / (slider.max - slider.min)))}%`;
  if (`${moment.revision}` === ticks.dataset.revision) slider.value = Math.min(seconds, slider.max - 1); // the server only estimates it
  return link;
}

// A page that was still loading becomes the failure. Any other keeps what it shows.
function showFailure(page) {
  const failure = page.querySelector('#failure');
  if (!failure || !$('[data-live=until-loaded]')) throw new Error('the page cannot be refreshed');
  $('[data-live=until-loaded]').replaceWith(failure);
}

async function keepLive() {
  for (let region; (region = $('main [data-live]')); ) {
    $('#pause').hidden = false;
    await new Promise((wake) => setTimeout(wake, {'until-loaded': 300, fast: 700}[region.dataset.live] ?? 2500));
    if (isPaused()) continue;
    $('#offline').hidden = await refresh().then(() => true, () => false);
  }
  $('#pause').hidden = !$('#watch');
}

// Submits a form, and gives the focus back to the control on the next page.
function submitFrom(control) {
  sessionStorage.setItem('focus', control.id);
  control.form.requestSubmit(document.getElementById(control.dataset.presses));
}

// Has the server write the command anew while its form is typed in. An outdated one cannot be copied.
function setUpCommandForm(form) {
  const command = $('.command');
  let newest = 0;
  form.addEventListener('input', async () => {
    const turn = ++newest;
    command.ariaBusy = command.querySelector('.copy').disabled = true;
    await new Promise((wake) => setTimeout(wake, 150));
    if (turn !== newest || !form.checkValidity()) return;
    const url = `${form.action}?${new URLSearchParams(new FormData(form))}`;
    const page = await fetch(url).then((response) => response.text(), () => '');
    if (turn !== newest) return;
    const fresh = new DOMParser().parseFromString(page, 'text/html').querySelector('.command pre');
    form.querySelector('[data-without-script]').hidden = Boolean(fresh); // the button leads to the reason
    if (!fresh) return;
    command.querySelector('pre').textContent = fresh.textContent;
    command.querySelector('.copy').textContent = 'Copy';
    command.ariaBusy = command.querySelector('.copy').disabled = false;
    history.replaceState(null, '', url);
  });
}

function setUpSlider(slider) {
  let timer;
  loadTicks($('#ticks'), slider);
  slider.addEventListener('input', () => {
    clearTimeout(timer);
    $('#moment-at').value = slider.value === slider.max ? '' : timeText(slider.value);
    slider.ariaValueText = $('#moment-label').value = $('#moment-at').value || 'now';
  });
  slider.addEventListener('change', () => {
    clearTimeout(timer);
    timer = setTimeout(() => submitFrom(slider), 400);
  });
}

function setUpWatch(list) {
  const MOST_ROWS = 200;
  const state = (text) => ($('#watch-state').textContent = text);
  const events = new EventSource(list.dataset.events);
  let seen = 0;
  let unshown = 0;
  events.addEventListener('watching', () => state('Watching'));
  events.addEventListener('compacted', () => list.prepend(element('li', '', element('div', 'muted', 'Some changes are missing here because the cluster compacted them.'))));
  events.addEventListener('failure', (event) => state(`Retrying: ${JSON.parse(event.data).message}`));
  events.addEventListener('error', async () => {
    if (events.readyState !== EventSource.CLOSED) {
      if ($('#watch-state').textContent === 'Watching') state('Reconnecting…');
    } else if ((await fetch('/api/v1/session')).status === 401) {
      location.reload();
    } else {
      state('Too many watches are open. Close one and reload this page.');
    }
  });
  events.addEventListener('message', (event) => {
    const {changes, skipped} = JSON.parse(event.data);
    const shown = $('#pause').ariaPressed === 'true' ? [] : changes;
    seen += changes.length + skipped;
    unshown += changes.length + skipped - shown.length;
    for (const change of shown) list.prepend(changeRow(list, change));
    while (list.children.length > MOST_ROWS) list.lastChild.remove();
    $('#watch-count').textContent = `${seen.toLocaleString('en')} ${seen === 1 ? 'change' : 'changes'}${unshown ? `, ${unshown.toLocaleString('en')} not shown` : ''}`;
  });
  addEventListener('pagehide', () => events.close());
}

function changeRow(list, change) {
  const key = change.key.length > 160 ? `${change.key.slice(0, 159)}…` : change.key;
  const link = element('a', '',
      element('span', `badge ${change.deleted ? 'deleted' : 'changed'}`, change.deleted ? 'delete' : 'put'),
      element('span', 'data', element('bdi', '', key), element('bdi', 'sub muted', change.preview)),
      element('span', 'muted', `revision ${change.revision.toLocaleString('en')}`));
  link.href = `${list.dataset.key}?${new URLSearchParams({key: change.key, version: change.revision})}`;
  return element('li', '', link);
}

function showReadout(event) {
  const chart = event.target.closest?.('[data-readouts]');
  if (!chart) return;
  const reading = chart.parentElement.querySelector('.reading');
  const box = chart.getBoundingClientRect();
  const x = (chart.viewBox.baseVal.width * (event.clientX - box.left)) / box.width;
  const samples = chart.dataset.readouts.split(';').map((sample) => sample.split('|'));
  const [at, value, time] = samples.reduce((a, b) => (Math.abs(a[0] - x) < Math.abs(b[0] - x) ? a : b));
  const over = event.type === 'pointermove';
  chart.querySelector('.cursor').setAttribute('d', over ? `M${at},0V100` : '');
  reading.textContent = over ? `${value} at ${time}` : reading.dataset.latest;
}

function switchTheme() {
  const root = document.documentElement;
  const dark = root.dataset.theme === 'auto' ? matchMedia('(prefers-color-scheme: dark)').matches : root.dataset.theme === 'dark';
  root.dataset.theme = dark ? 'light' : 'dark';
  document.cookie = `lodestone-theme=${root.dataset.theme}; Path=/; Max-Age=31536000; SameSite=Lax`;
}

function showCurrentTab() {
  const tab = $('.tabs [aria-current]');
  tab?.closest('ul').scrollTo(tab.offsetLeft + (tab.offsetWidth - innerWidth) / 2, 0);
}

function showCopyButtons() {
  for (const button of $$('.copy')) button.hidden = !navigator.clipboard;
}

document.addEventListener('click', async (event) => {
  const control = event.target.closest('button, a');
  if (!event.target.closest('.switcher')) $('.switcher')?.removeAttribute('open');
  if (control?.id === 'theme') switchTheme();
  if (control?.id === 'pause') control.ariaPressed = control.ariaPressed !== 'true';
  if (control?.matches('[data-back]') && history.length > 1) {
    event.preventDefault();
    history.back();
  }
  if (control?.matches('.copy')) {
    await navigator.clipboard.writeText(control.previousElementSibling.textContent);
    control.textContent = 'Copied';
  }
});
document.addEventListener('change', (event) => event.target.matches('[data-submits] *, [data-presses]') && submitFrom(event.target));
document.addEventListener('pointermove', showReadout);
document.addEventListener('pointerout', showReadout);
document.addEventListener('keydown', (event) => {
  if (event.key === 'Escape' && $('.switcher[open]')) {
    $('.switcher').open = false;
    $('.switcher summary').focus();
  }
  if (event.key === '/' && $('#prefix') && !event.target.matches('input, textarea')) {
    event.preventDefault();
    $('#prefix').focus();
  }
});
addEventListener('beforeunload', () => document.activeElement.matches('[download]') || document.body.classList.add('loading'));
addEventListener('pageshow', () => document.body.classList.remove('loading'));

if ($('#theme')) {
  $('#theme').hidden = false;
  showCurrentTab();
  matchMedia('(max-width: 760px)').addEventListener('change', showCurrentTab);
  document.getElementById(sessionStorage.getItem('focus'))?.focus();
  sessionStorage.removeItem('focus');
  showCopyButtons();
  if ($('#moment-slider')) setUpSlider($('#moment-slider'));
  for (const button of $$('[data-without-script]')) button.hidden = true;
  if ($('#command-form')) setUpCommandForm($('#command-form'));
  if ($('#watch')) setUpWatch($('#watch'));
  $$('[data-details]').forEach(loadDetails);
  keepLive();
}
