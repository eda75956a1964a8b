// The first script of each page in a zip file. Whatever headers the host sends, it keeps the browser's cache from
// serving a page or a file of an earlier upload. See cmd/overtime/internal/portal/update.go.

/** The overtime command puts this before the code: hashes by path, of the files whose addresses have no version. */
declare const files: Readonly<Record<string, string>>;

/** What this browser remembers of a folder. */
interface Seen {
  readonly files: typeof files;
  /** The last download has failed, so the next page starts without one. */
  readonly failed?: boolean;
}

const own = new URL((document.currentScript as HTMLScriptElement).src);
const folder = new URL('.', own);
const key = `overtime.files ${folder.pathname}`;
const [navigation] = performance.getEntriesByType('navigation') as PerformanceNavigationTiming[];
const reloaded = navigation?.type === 'reload';

const remember = (seen: Seen): void => localStorage.setItem(key, JSON.stringify(seen));

/** Stops the page if it has cached files that have changed since, and reloads it once they are replaced. */
function replaceChangedFiles(): boolean {
  const names = Object.keys(files);
  if (names.length === 0) return false;
  const seen = JSON.parse(localStorage.getItem(key) ?? 'null') as Seen | null;
  // Who reloads has been here before, and may have any file.
  const isStale = (name: string) => (seen ? name in seen.files && seen.files[name] !== files[name] : reloaded);
  const stale = names.filter(isStale);
  const before = seen?.files ?? Object.fromEntries(stale.map((name) => [name, '']));
  if (stale.length === 0 || seen?.failed) {
    remember({ files: stale.length === 0 ? files : before });
    return false;
  }
  remember({ files: { ...files, ...before }, failed: false }); // it throws now if it could not end the reloads later
  stop();
  document.documentElement.append(Object.assign(document.createElement('p'), { textContent: 'Updating…' }));
  void Promise.all(stale.map(download))
    .then(() => remember({ files }), () => remember({ files: before, failed: true }))
    .then(() => location.reload());
  return true;
}

async function download(name: string): Promise<void> {
  const path = name.split('/').map(encodeURIComponent).join('/');
  const response = await fetch(new URL(path, folder), { cache: 'reload' });
  await response.blob(); // only a whole response is cached
}

/** Reloads the page if the host has another version of it. Browsers do not ask for a frame, or after a link. */
async function replacePage(): Promise<void> {
  const address = new URL(location.href); // the game may change it meanwhile
  const text = await (await fetch(address, { cache: 'reload' })).text();
  const tag = new DOMParser().parseFromString(text, 'text/html').querySelector('script[data-overtime-version]');
  const newest = tag?.getAttribute('data-overtime-version');
  const version = own.searchParams.get('v');
  if (!newest || newest === version) return;
  if (address.searchParams.get('overtime-version') === newest) return; // the last resort has brought this page too
  if (isFirstTry(`${version} ${newest}`)) return location.reload();
  const uncached = new URL(location.href);
  uncached.searchParams.set('overtime-version', newest);
  location.replace(uncached);
}

/** A reload may bring the same page: from a service worker, or by status 304 if the host's files have become older. */
function isFirstTry(change: string): boolean {
  try {
    if (sessionStorage.getItem(key) === change) return false;
    sessionStorage.setItem(key, change);
    return true;
  } catch {
    return !reloaded;
  }
}

let stopped = false;
try {
  stopped = replaceChangedFiles();
} catch {
  // The storage is blocked or full.
}
if (!stopped && origin !== 'null') replacePage().catch(() => {}); // without a network, the cached version plays

export type {}; // a module, so that its names are not global
