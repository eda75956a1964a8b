import { type SubmitEvent, useRef, useState } from 'react';
import { colorOf } from './Avatar';
import { useRoom } from './context';

/** The chat, in which players also guess. React shows their texts as text, never as HTML. */
export function Chat() {
  const { match, state, me, attempt } = useRoom();
  const [text, setText] = useState('');
  const field = useRef<HTMLInputElement>(null);
  const lines = [...state.chat, ...(me?.whispers ?? [])].sort((a, b) => b.id - a.id); // the newest is at the bottom
  const prompt = state.phase === 'draw' && !me?.word ? 'Type your guess' : 'Say something';

  // This is a form's submit, and no handler for Enter: that key also confirms a word in Japanese or Korean.
  const send = async (event: SubmitEvent) => {
    event.preventDefault();
    const input = field.current!;
    if (document.activeElement === input) {
      input.blur(); // completes a letter that is being composed, which would otherwise begin the next line
      input.focus();
    }
    const line = input.value;
    if (line.trim() === '') return;
    setText('');
    if (!(await attempt(match.call('say', line)))) setText((typed) => typed || line);
  };

  return (
    <section className="card chat">
      <ol role="log">
        {lines.map(({ id, kind, from, name, text }) => {
          const profile = state.profiles[from];
          return (
            <li key={id} className={kind}>
              {from !== 0 && <bdi style={{ borderColor: profile && colorOf(profile.face) }}>{name}</bdi>}{' '}
              <span dir={from === 0 ? 'ltr' : 'auto'}>{text}</span>
            </li>
          );
        })}
      </ol>
      {me && (
        <form className="row" onSubmit={send}>
          <input ref={field} value={text} onChange={(e) => setText(e.target.value)} placeholder={prompt} dir="auto"
            aria-label="Chat" maxLength={100} autoComplete="off" autoCapitalize="off" enterKeyHint="send" />
          {/* The field keeps the focus, and so a phone its keyboard. */}
          <button onMouseDown={(e) => e.preventDefault()}>Send</button>
        </form>
      )}
    </section>
  );
}
