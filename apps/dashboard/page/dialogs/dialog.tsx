import type { Action } from '@slotmesh/observer';
import type { ComponentChildren } from 'preact';
import { useId, useLayoutEffect, useRef, useState } from 'preact/hooks';
import type { ViewProps } from '../panels/props.ts';
import type { Source } from '../source.ts';

export interface ActionProps extends ViewProps {
  readonly source: Source;
}

interface DialogProps extends Pick<ViewProps, 'open'> {
  readonly title: string;
  readonly isWide?: boolean;
  /** The label of the button that closes the dialog. It has the focus at first, so Enter alone changes nothing. */
  readonly dismiss: string;
  /** Stands after that button. */
  readonly button?: ComponentChildren;
  readonly children: ComponentChildren;
}

/** A modal dialog. The browser traps the focus, closes it on Escape, and returns the focus to its opener. */
export function Dialog({ title, isWide, dismiss, button, open, children }: DialogProps) {
  const id = useId();
  const dialog = useRef<HTMLDialogElement>(null);
  useLayoutEffect(() => {
    const element = dialog.current!;
    const onClose = (): void => open(null);
    element.showModal();
    element.addEventListener('close', onClose);
    return () => {
      element.removeEventListener('close', onClose);
      element.close();
    };
  }, [open]);
  return (
    <dialog ref={dialog} class={isWide ? 'wide' : undefined} aria-labelledby={id}>
      <h2 id={id}>{title}</h2>
      {children}
      <footer>
        <button type="button" class="button" autofocus onClick={() => open(null)}>
          {dismiss}
        </button>
        {button}
      </footer>
    </dialog>
  );
}

/** Sends one action at a time. `refusal` is a note with the reason why the last one was refused. */
export function useAction(source: Source) {
  const [reason, setReason] = useState<string | null>(null);
  const isSending = useRef(false);
  const send = async (action: Action, onAccepted: () => void): Promise<void> => {
    if (isSending.current) return;
    isSending.current = true;
    setReason(null);
    const result = await source.act(action);
    isSending.current = false;
    if (result.isAccepted) onAccepted();
    else setReason(result.reason);
  };
  return { send, refusal: reason !== null && <Problem text={reason} /> };
}

export function Problem({ text }: { text: string }) {
  return (
    <p class="note" data-tone="failure" role="alert">
      {text}
    </p>
  );
}

interface ConfirmationProps extends ActionProps {
  readonly title: string;
  readonly confirm: string;
  readonly isDangerous?: boolean;
  readonly action: Action;
  readonly children: ComponentChildren;
}

/** Asks before an action. It stays open if the action is refused. */
export function Confirmation(props: ConfirmationProps) {
  const { title, confirm, isDangerous, action, source, open, children } = props;
  const { send, refusal } = useAction(source);
  const button = (
    <button
      type="button"
      class="button primary"
      data-tone={isDangerous ? 'failure' : 'accent'}
      onClick={() => send(action, () => open(null))}
    >
      {confirm}
    </button>
  );
  return (
    <Dialog {...{ title, open, button }} dismiss="Back">
      {children}
      {refusal}
    </Dialog>
  );
}
