import { type SubmitEvent, useState } from 'react';
import { colorOf } from './Avatar';
import { useRoom } from './context';

/** The chat, in which players also guess. React shows their texts as text, never as HTML. */
export function Chat() {
  const { match, state, me, attempt } = useRoom();
  const [text, setText] = useState('');
  const lines = [...state.chat, ...(me?.whispers ?? [])].sort((a, b) => b.id - a.id); // the newest is at the bottom
  const prompt = state.phase === 'draw' && !me?.word ? 'Type your guess' : 'Say something';

  const send = async (event: SubmitEvent) => {
    event.preventDefault();
    if (text.trim() === '') return;
    setText('');
    if (!(await attempt(match.call('say', text)))) setText((typed) => typed || text);
  };

  return (
    <section className="card chat">
      <ol role="log">
        {lines.map(({ id, kind, from, name, text }) => (
          <li key={id} className={kind}>
            {from !== 0 && <bdi style={{ borderColor: colorOf(from) }}>{name}</bdi>} {text}
          </li>
        ))}
      </ol>
      {me && (
        <form className="row" onSubmit={send}>
          <input value={text} onChange={(e) => setText(e.target.value)} placeholder={prompt} aria-label="Chat"
            maxLength={100} autoComplete="off" autoCapitalize="off" enterKeyHint="send" />
          {/* The field keeps the focus, and so a phone its keyboard. */}
          <button onMouseDown={(e) => e.preventDefault()}>Send</button>
        </form>
      )}
    </section>
  );
}
