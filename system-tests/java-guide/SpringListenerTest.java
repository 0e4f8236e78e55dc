package com.example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.tidemark.test.EmbeddedTidemark;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;

/** An application whose libraries have the versions that Spring Boot manages. */
@SpringBootTest(properties = "spring.kafka.consumer.auto-offset-reset=earliest")
class SpringListenerTest {
    // THE LINES OF THE GUIDE

    @SpringBootApplication
    static class Shop {
        final CompletableFuture<String> received = new CompletableFuture<>();

        @KafkaListener(topics = "orders", groupId = "billing")
        void bill(String order) {
            received.complete(order);
        }
    }

    @Test
    void listenerGetsWhatTheTemplateSends(@Autowired KafkaTemplate<String, String> template, @Autowired Shop shop)
            throws Exception {
        template.send("orders", "3 apples").get();

        assertEquals("3 apples", shop.received.get(5, TimeUnit.MINUTES));
    }

    @Test
    void librariesOfTheServerAreNotOnTheClassPath() {
        for (String name : List.of("io.tidemark.TidemarkServices", "io.vertx.core.Vertx", "org.slf4j.simple.SimpleLogger")) {
            assertThrows(ClassNotFoundException.class, () -> Class.forName(name));
        }
    }
}
