package io.tidemark.concurrent;

import java.util.concurrent.ThreadFactory;

/** Creates threads that do not keep the process alive. They all have the same name. */
public record DaemonThreadFactory(String name) implements ThreadFactory {
    @Override
    public Thread newThread(Runnable task) {
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        // A thread of the JDK can make a pool grow. Under tidemark-test, its loader has the user's version of Kafka.
        thread.setContextClassLoader(DaemonThreadFactory.class.getClassLoader());
        return thread;
    }
}
