import { argon2, randomBytes, randomUUID, timingSafeEqual } from 'node:crypto';
import { DatabaseSync } from 'node:sqlite';
import { promisify } from 'node:util';
import { type Account, type Refusal, refuse, server } from 'overtime/server';

if (!process.env.LOGINS_DB) throw new Error('set LOGINS_DB to a file that outlasts a deploy');
const db = new DatabaseSync(process.env.LOGINS_DB, { timeout: 1000 });
db.exec(`CREATE TABLE IF NOT EXISTS logins (
  name TEXT PRIMARY KEY, subject TEXT, salt BLOB, hash BLOB, debt INTEGER DEFAULT 0)`);

const hashOf = (password: string, salt: Uint8Array) => promisify(argon2)('argon2id', {
  message: password.normalize(), nonce: salt, memory: 19_456, passes: 2, parallelism: 1, tagLength: 32,
});

async function register(name: string, password: string): Promise<Account | Refusal> {
  if (password.length < 12) return refuse('a password has at least 12 characters');
  const [subject, salt] = [randomUUID(), randomBytes(16)];
  const { changes } = db.prepare('INSERT INTO logins VALUES (?, ?, ?, ?, 0) ON CONFLICT DO NOTHING')
    .run(name, subject, salt, await hashOf(password, salt));
  return changes ? { issuer: 'password', subject, name } : refuse('this name is taken');
}

async function logIn(name: string, password: string): Promise<Account | Refusal> {
  // Each attempt adds a minute of debt. That allows five at once, and then one a minute.
  const login = db.prepare(`UPDATE logins SET debt = max(debt, :now) + 60000
    WHERE name = :name AND debt <= :now + 240000 RETURNING subject, salt, hash`)
    .get({ name, now: Date.now() }) as { subject: string; salt: Uint8Array; hash: Uint8Array } | undefined;
  if (!login || !timingSafeEqual(login.hash, await hashOf(password, login.salt))) {
    return refuse('wrong name or password, or too many attempts');
  }
  db.prepare('UPDATE logins SET debt = 0 WHERE name = ?').run(name);
  return { issuer: 'password', subject: login.subject, name };
}

let running = 0;

/** Makes a provider whose token is NAME:PASSWORD. */
const provider = (check: typeof logIn) => async (token: string) => {
  const [, name, password = ''] = /^(\w{3,20}):(.*)$/s.exec(token) ?? [];
  if (!name) return refuse('a name has 3 to 20 letters or digits');
  if (running >= 2) return refuse('the server is busy, try again');
  running++;
  return check(name.toLowerCase(), password).finally(() => running--);
};

export default server({ signIn: { register: provider(register), password: provider(logIn) } });
