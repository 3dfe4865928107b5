import type { Observer, Present } from '@slotmesh/observer';

/** What the observer knows. If no page is open, it reads the nodes first. */
export async function currentView(observer: Observer): Promise<Present> {
  let unsubscribe = (): void => undefined;
  const present = await new Promise<Present>((resolve) => {
    let view: Present;
    unsubscribe = observer.subscribe((update) => {
      view = update.kind === 'whole' ? update.view : { ...view, ...update.replace };
      if (view.health.status !== 'connecting') resolve(view);
    });
  });
  unsubscribe();
  return present;
}
