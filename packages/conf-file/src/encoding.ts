// Bytes of a file to text, and back. Editors on Windows write a BOM, `>` of Windows PowerShell writes UTF-16, and old files have
// comments in Latin-1.

const LINE_FEED = 0x0a;
const CARRIAGE_RETURN = 0x0d;
/** A byte that is not UTF-8 becomes this unpaired surrogate plus its value, as in Python's `surrogateescape`. */
const RAW_BYTE = 0xdc00;
const RAW_BYTES = /([\udc80-\udcff]+)/u;
const REPLACEMENT = '\ufffd';

/**
 * The text of a file in UTF-8 or UTF-16, without its BOM. Never throws: in a line that is not UTF-8, each byte above 127 becomes an
 * unpaired surrogate. `argumentsOf` refuses such a line, and {@link encodeText} restores it.
 */
export function decodeText(bytes: Uint8Array): string {
  const order = utf16Order(bytes);
  if (order !== null) return decodeUtf16(bytes, order);
  const decoder = new TextDecoder();
  const text = decoder.decode(bytes);
  if (!text.includes(REPLACEMENT)) return text;
  let mixed = '';
  for (let start = 0, end = 1; end <= bytes.length; end++) {
    const byte = bytes[end - 1];
    if (byte !== LINE_FEED && byte !== CARRIAGE_RETURN && end < bytes.length) continue;
    const line = bytes.subarray(start, end);
    const decoded = decoder.decode(line);
    mixed += decoded.includes(REPLACEMENT) ? withRawBytes(line) : decoded;
    start = end;
  }
  return mixed;
}

/** UTF-8 without a BOM. The bytes that {@link decodeText} could not decode are written as they were. */
export function encodeText(text: string): Uint8Array {
  const encoder = new TextEncoder();
  const bytes = new Uint8Array(text.length * 3);
  let length = 0;
  for (const [i, part] of text.split(RAW_BYTES).entries()) {
    if (i % 2 === 0) length += encoder.encodeInto(part, bytes.subarray(length)).written;
    else for (const unit of part) bytes[length++] = unit.charCodeAt(0) - RAW_BYTE;
  }
  return bytes.slice(0, length);
}

/** Without a BOM, UTF-16 shows by two ASCII characters at its start. UTF-8 text has no zero bytes. */
function utf16Order([a, b, c, d]: Uint8Array): 'little' | 'big' | null {
  if ((a === 0xff && b === 0xfe) || (a > 0 && b === 0 && c > 0 && d === 0)) return 'little';
  if ((a === 0xfe && b === 0xff) || (a === 0 && b > 0 && c === 0 && d > 0)) return 'big';
  return null;
}

function decodeUtf16(bytes: Uint8Array, order: 'little' | 'big'): string {
  // A runtime without ICU decodes only the little-endian form.
  const little = order === 'little' ? bytes : bytes.map((byte, i) => bytes[i ^ 1] ?? byte);
  return new TextDecoder('utf-16le').decode(little);
}

function withRawBytes(line: Uint8Array): string {
  const hasBom = line[0] === 0xef && line[1] === 0xbb && line[2] === 0xbf;
  let text = '';
  for (const byte of line.subarray(hasBom ? 3 : 0)) {
    text += String.fromCharCode(byte < 0x80 ? byte : RAW_BYTE + byte);
  }
  return text;
}
