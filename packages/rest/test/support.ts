import { CommandDecoder } from '../../resp/src/index.ts';
import { RestGateway } from '../src/index.ts';

/** A session in front of a server that answers each command by `answer`, in chunks of `chunkBytes`. */
export function scripted(answer, options = {}, chunkBytes = 1 << 30) {
  const received = [];
  let toSession = null;
  const push = (text) => {
    const bytes = Buffer.from(text, 'latin1');
    for (let at = 0; at < bytes.length; at += chunkBytes)
      toSession.write(bytes.subarray(at, at + chunkBytes));
  };
  const session = new RestGateway({ token: 't', ...options }).openSession({
    connect(replies) {
      toSession = replies;
      const decoder = new CommandDecoder();
      const write = (bytes) => {
        decoder.push(bytes);
        while (decoder.next()) {
          const { buffer, starts, ends, count } = decoder;
          const args = Array.from({ length: count }, (_, i) =>
            Buffer.from(buffer.subarray(starts[i], ends[i])).toString(),
          );
          const isGreeting = args.join(' ') === 'HELLO 2 SETNAME slotmesh-upstash';
          if (!isGreeting) received.push(args);
          push(isGreeting ? '*0\r\n' : answer(args));
        }
      };
      return { write, close() {} };
    },
  });
  function send(url, body = '', headers = {}, method = 'POST') {
    const response = { status: 0, text: '', headers: [] };
    const pipe = session.request(
      { url, method, headers: { authorization: 'Bearer t', ...headers } },
      {
        respond: (status, all, bytes) =>
          Object.assign(response, { status, headers: all, text: Buffer.from(bytes).toString() }),
        stream: () => ({
          write(bytes) {
            response.text += Buffer.from(bytes);
          },
          close() {
            response.status = 200;
          },
        }),
      },
    );
    pipe?.write(Buffer.from(Array.isArray(body) ? JSON.stringify(body) : body));
    pipe?.close();
    return response;
  }
  return { send, received, push, disconnect: () => toSession.close() };
}

export const ok = () => '+OK\r\n';
