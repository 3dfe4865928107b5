// Joins the parts of an observer: the watch, the operator and the scraper.

import { type OptionRules, option, readOptions } from '@slotmesh/machine/internal';
import { flawOf } from './actions/check-action.ts';
import { Operator } from './actions/operator.ts';
import type { Observer, ObserverOptions } from './api.ts';
import { AddressBook } from './nodes/membership.ts';
import { Scraper } from './scraper.ts';
import { ViewStore } from './view/store.ts';
import { ClusterWatch } from './watch/cluster-watch.ts';
import { Timeline } from './watch/timeline.ts';

const RULES: OptionRules<ObserverOptions> = {
  host: option.object,
  seeds: option.object,
  credentials: option.nested({}),
  allowsActions: option.flag,
};

/** Creates an observer. It connects to nothing before it is used. */
export function createObserver(options: ObserverOptions): Observer {
  const { host, seeds, allowsActions = false } = readOptions(RULES, options);
  const book = new AddressBook(seeds);
  const store = new ViewStore(host.time);
  const timeline = new Timeline(store);
  const watch = new ClusterWatch(options, book, store, timeline);
  const operator = new Operator(options, book, store, timeline);
  const scraper = new Scraper(options, book);
  store.replace({ allowsActions });
  return {
    subscribe(listener) {
      const unsubscribe = store.subscribe(listener);
      watch.start();
      return () => {
        unsubscribe();
        if (!store.hasSubscribers) watch.pause();
      };
    },
    act(action) {
      const reason = allowsActions ? (flawOf(action) ?? operator.act(action)) : 'actions are off';
      return reason === null ? { isAccepted: true } : { isAccepted: false, reason };
    },
    scrape: (done) => scraper.scrape(done),
    stop() {
      store.close();
      watch.pause();
      operator.close();
      scraper.close();
    },
  };
}
