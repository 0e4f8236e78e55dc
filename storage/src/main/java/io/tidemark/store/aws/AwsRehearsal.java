package io.tidemark.store.aws;

import io.tidemark.common.Bytes;
import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.ObjectWriter;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.client.builder.AwsClientBuilder;
import software.amazon.awssdk.core.client.builder.SdkSyncClientBuilder;
import software.amazon.awssdk.regions.Region;

/**
 * Runs the code for DynamoDB and S3 without them, so that a process loads its classes early. Thread-safe.
 *
 * <p>Each call goes to a given store, which has the data and gives the result. Then the same call goes through the AWS
 * clients, and gets a canned reply. These clients have neither a network nor real credentials.
 */
public final class AwsRehearsal implements AutoCloseable {
    private static final StaticCredentialsProvider NO_CREDENTIALS =
            StaticCredentialsProvider.create(AwsSessionCredentials.create("none", "none", "none"));

    private final AwsSettings settings;
    private final CannedAwsReplies replies;
    private final AwsStores aws;

    /** @param settings the same as for the real stores, because they choose which code of the SDK runs */
    public AwsRehearsal(AwsSettings settings, RandomGenerator random) {
        this.settings = settings;
        this.replies = new CannedAwsReplies(settings.table());
        this.aws = new AwsStores(settings, random, _ -> replies, Optional.of(NO_CREDENTIALS));
    }

    /** Takes the network and the credentials from the client of another service. */
    public <B extends AwsClientBuilder<B, C> & SdkSyncClientBuilder<B, C>, C> B offline(B client) {
        settings.region().map(Region::of).ifPresent(client::region);
        return client.httpClient(replies).credentialsProvider(NO_CREDENTIALS);
    }

    /** Runs the code for an object that needs several parts. */
    public void uploadInParts() {
        try (ObjectWriter writer = aws.objects().write("segments/primed")) {
            writer.append(Bytes.wrap(new byte[S3ObjectWriter.PART_BYTES + 1]));
            writer.commitIfAbsent();
        }
    }

    public ItemStore items(ItemStore data) {
        return repeating(ItemStore.class, data, aws.items());
    }

    public ObjectStore objects(ObjectStore data) {
        return repeating(ObjectStore.class, data, aws.objects());
    }

    /** A proxy also repeats a method that the interface gets later, and that has a default. */
    private <T> T repeating(Class<T> type, T data, T onAws) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (_, method, arguments) -> {
                    try {
                        return repeat(method, arguments == null ? new Object[0] : arguments, data, onAws);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                }));
    }

    private @Nullable Object repeat(Method method, Object[] arguments, Object data, Object onAws)
            throws ReflectiveOperationException {
        Object[] withOwnBuffers = Arrays.stream(arguments)
                .map(argument ->
                        argument instanceof ByteBuffer target ? ByteBuffer.allocate(target.remaining()) : argument)
                .toArray();
        Object result = method.invoke(data, arguments);
        replies.setConditionFails(result instanceof ConditionalWriteResult.ConditionFailed);
        Object canned = method.invoke(onAws, withOwnBuffers);
        if (result instanceof ObjectWriter writer) {
            return repeating(ObjectWriter.class, writer, (ObjectWriter) canned);
        }
        // The log takes other paths for a store that is far away, or that has a name.
        return List.of("isLocal", "tableName").contains(method.getName()) ? canned : result;
    }

    @Override
    public void close() {
        aws.close();
    }
}
