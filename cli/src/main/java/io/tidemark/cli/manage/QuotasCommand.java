package io.tidemark.cli.manage;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.cli.client.ApiCall;
import io.tidemark.cli.client.ApiClient;
import io.tidemark.cli.client.ApiRefusal;
import io.tidemark.cli.client.CommandFailure;
import io.tidemark.cli.client.ConnectionOptions;
import io.tidemark.cli.client.Listing;
import io.tidemark.wire.QuotaData;
import io.tidemark.wire.QuotaList;
import io.tidemark.wire.WireJson;
import java.math.BigInteger;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/** The command {@code tidemark quotas}. */
@Command(
        name = "quotas",
        description = "list, set and remove quotas, which limit how fast a user writes and reads",
        addMethodSubcommands = false,
        footer = {
            "A quota applies to each server separately. The name '*' sets the default, which"
                    + " applies to every user or client id that has no quota of its own.",
            "",
            "  tidemark quotas set shop --producer-byte-rate 1MB",
            "  tidemark quotas set '*' --consumer-byte-rate 5MB",
            "  tidemark quotas remove shop"
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class QuotasCommand implements Runnable {
    private static final String USER = "user_name";
    private static final String CLIENT_ID = "client_id";
    private static final String PRODUCER = "producer_byte_rate";
    private static final String CONSUMER = "consumer_byte_rate";

    @Mixin
    Listing listing;

    @Mixin
    ConnectionOptions connection;

    /** Whose quota is meant. */
    static final class Entity {
        @Spec(Spec.Target.MIXEE)
        CommandSpec spec;

        @Parameters(paramLabel = "USER", arity = "0..1", description = "a user name, or '*' for the default")
        Optional<String> user = Optional.empty();

        @Option(names = "--client-id", paramLabel = "ID", description = "a client id, or '*' for the default")
        Optional<String> clientId = Optional.empty();

        ObjectNode json() {
            Optional<String> name = user.map(given -> given.replaceFirst("^User:", ""));
            if ((name.isEmpty() && clientId.isEmpty())
                    || List.of(name, clientId).contains(Optional.of(""))) {
                throw new ParameterException(
                        spec.commandLine(), "specify a user, --client-id, or both. '*' means the default");
            }
            return JsonNodeFactory.instance
                    .objectNode()
                    .put(USER, name.map(Entity::stored).orElse(null))
                    .put(CLIENT_ID, clientId.map(Entity::stored).orElse(null));
        }

        private static String stored(String name) {
            return name.equals("*") ? "" : name;
        }
    }

    static final class Rate implements ITypeConverter<Long> {
        @Override
        public Long convert(String text) {
            BigInteger bytes = new BigInteger(text.matches("[+-]?\\d+") ? text : TypedConfigs.bytes(text));
            if (bytes.signum() < 1 || bytes.bitLength() >= Long.SIZE) {
                throw new TypeConversionException(text + " is not from 1 to " + Long.MAX_VALUE + " bytes");
            }
            return bytes.longValue();
        }
    }

    @Override
    @Command(name = "list", description = "list the quotas (default)")
    public void run() {
        print(all(connection.connect()));
    }

    @Command(description = "set one or both rates, and show the quota")
    void set(
            @Mixin Entity entity,
            @Option(
                            names = "--producer-byte-rate",
                            paramLabel = "BYTES",
                            converter = Rate.class,
                            description = "maximum bytes written per second")
                    Optional<Long> producer,
            @Option(
                            names = "--consumer-byte-rate",
                            paramLabel = "BYTES",
                            converter = Rate.class,
                            description = "maximum bytes read per second")
                    Optional<Long> consumer) {
        ObjectNode body = entity.json();
        if (producer.isEmpty() && consumer.isEmpty()) {
            throw new ParameterException(
                    entity.spec.commandLine(), "specify --producer-byte-rate, --consumer-byte-rate, or both");
        }
        producer.ifPresent(rate -> body.put(PRODUCER, rate));
        consumer.ifPresent(rate -> body.put(CONSUMER, rate));
        ApiClient api = connection.connect();
        alter(api, body);
        find(api, body).ifPresentOrElse(this::print, () -> listing.say("Set the quota."));
    }

    @Command(description = "remove a quota, or one of its rates")
    void remove(
            @Mixin Entity entity,
            @Option(names = "--producer-byte-rate", description = "remove only this rate") boolean producer,
            @Option(names = "--consumer-byte-rate", description = "remove only this rate") boolean consumer) {
        ObjectNode body = entity.json();
        List<String> rates =
                producer == consumer ? List.of(PRODUCER, CONSUMER) : List.of(producer ? PRODUCER : CONSUMER);
        ApiClient api = connection.connect();
        Optional<List<QuotaData>> found = find(api, body);
        if (found.isPresent() && found.get().stream().noneMatch(quota -> hasAny(quota, rates))) {
            throw new CommandFailure("There is no such quota. `tidemark quotas list` shows them.");
        }
        rates.forEach(body::putNull);
        alter(api, body);
        listing.say("Removed the quota.");
    }

    private static boolean hasAny(QuotaData quota, List<String> rates) {
        return rates.stream().anyMatch(WireJson.tree(quota)::hasNonNull);
    }

    /** Returns empty if the user may not list quotas. */
    private static Optional<List<QuotaData>> find(ApiClient api, JsonNode entity) {
        try {
            return Optional.of(all(api).stream()
                    .filter(quota -> Objects.equals(
                                    quota.userName(), entity.path(USER).textValue())
                            && Objects.equals(
                                    quota.clientId(), entity.path(CLIENT_ID).textValue()))
                    .toList());
        } catch (ApiRefusal e) {
            if (e.status() == 403) {
                return Optional.empty();
            }
            throw e;
        }
    }

    private static List<QuotaData> all(ApiClient api) {
        return api.parse(ask(api, ApiCall.get("/quotas")), QuotaList.class).data();
    }

    /** The body is a tree, because a null rate removes that rate and an absent one keeps it. */
    private static void alter(ApiClient api, ObjectNode body) {
        ask(api, ApiCall.json("POST", "/quotas:alter", body));
    }

    private static byte[] ask(ApiClient api, ApiCall call) {
        try {
            return api.bytes(call.repeatable());
        } catch (ApiRefusal e) {
            if (e.status() != 404) {
                throw e;
            }
            throw new CommandFailure("Only a server has quotas. For the API on Lambda,"
                    + " set throttle or route_throttles in the Terraform module.");
        }
    }

    private void print(List<QuotaData> quotas) {
        listing.print(
                listing.isTable()
                        ? quotas.stream().map(QuotasCommand::withStars).toList()
                        : quotas,
                USER,
                CLIENT_ID,
                PRODUCER,
                CONSUMER);
    }

    /** Shows the empty name of a default as the user types it. */
    private static QuotaData withStars(QuotaData quota) {
        return new QuotaData(
                "".equals(quota.userName()) ? "*" : quota.userName(),
                "".equals(quota.clientId()) ? "*" : quota.clientId(),
                quota.producerByteRate(),
                quota.consumerByteRate());
    }
}
