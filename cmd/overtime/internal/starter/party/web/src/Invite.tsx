import { QRCodeSVG } from 'qrcode.react';
import { useRoom } from './context';

/** The three ways into this room: its code, its link, and that link as a QR code. */
export function Invite() {
  const { place, notify } = useRoom();
  if (!place) return null;
  const share = async () => {
    try {
      if (navigator.share) return await navigator.share({ url: place.link });
      await navigator.clipboard.writeText(place.link);
      notify('The link is copied. Send it to your friends.');
    } catch (error) {
      // Browsers allow both only over HTTPS.
      if ((error as Error).name !== 'AbortError') prompt('Send this link to your friends:', place.link);
    }
  };
  return (
    <section className="card invite">
      <div>
        <h2>Room code</h2>
        <p className="code">{place.code}</p>
        <button onClick={share}>Share the link</button>
      </div>
      <QRCodeSVG value={place.link} size={116} fgColor="#241a52" title="Scan to join" />
    </section>
  );
}
