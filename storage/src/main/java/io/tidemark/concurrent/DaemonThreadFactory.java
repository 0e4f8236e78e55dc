package io.tidemark.concurrent;

import java.util.concurrent.ThreadFactory;

/** Creates threads that do not keep the process alive. They all have the same name. */
public record DaemonThreadFactory(String name) implements ThreadFactory {
    @Override
    public Thread newThread(Runnable task) {
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        return thread;
    }
}
