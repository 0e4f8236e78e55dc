package kafka.utils;

/**
 * Stands in for a Scala object that Kafka 4.4 has removed. The test helpers of Kafka 4.3 load it, but call nothing in it.
 * Delete this class once {@code version.kafka-tests} is 4.4 or later.
 */
public final class Log4jControllerRegistration$ {
    public static final Log4jControllerRegistration$ MODULE$ = new Log4jControllerRegistration$();

    private Log4jControllerRegistration$() {}
}
