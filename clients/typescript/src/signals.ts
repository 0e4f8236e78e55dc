/** Lets Ctrl-C and SIGTERM stop the workers of this process, so that their running handlers can end. */

import { flushAll } from "./producer.ts";

const SIGNALS = ["SIGINT", "SIGTERM"] as const;
/** The time for what a program does after `work`, such as closing a producer. */
const GRACE_MS = 2000;

const stops = new Set<() => void>();
/** A signal that would have ended the process without the workers. */
let deferred: string | undefined;

function onSignal(signal: string): void {
  if (process.listenerCount(signal) === 1) {
    deferred = signal;
  }
  stops.forEach((stop) => stop());
  // A second signal has its usual effect. Until the other listeners have run, they must see that this one is there.
  queueMicrotask(stopListening);
}

function stopListening(): void {
  SIGNALS.forEach((signal) => process.off(signal, onSignal));
}

/** Calls `stop` if a signal comes during `work`. If the process then does not end by itself, sends the signal again. */
export async function stoppingOnSignals(stop: () => void, work: () => Promise<void>): Promise<void> {
  if (typeof process === "undefined" || !process.prependListener) {
    return work();
  }
  stopListening();
  SIGNALS.forEach((signal) => process.prependListener(signal, onSignal));
  stops.add(stop);
  try {
    await work();
  } finally {
    stops.delete(stop);
    if (!stops.size) {
      stopListening();
      if (deferred) {
        setTimeout(passOn, GRACE_MS, deferred).unref();
      }
    }
  }
}

async function passOn(signal: string): Promise<void> {
  // Handlers may have given it records whose input is acknowledged.
  await flushAll();
  stopListening();
  process.kill(process.pid, signal);
}
