package io.tidemark.store.aws;

import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.Item;
import io.tidemark.store.ItemCondition;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemQueryResult;
import io.tidemark.store.ItemRangeQuery;
import io.tidemark.store.ItemSize;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ItemUpdate;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.store.StoreUnavailableException.Effect;
import io.tidemark.store.StoreUnavailableException.Kind;
import io.tidemark.store.retry.Backoff;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import software.amazon.awssdk.awscore.AwsRequest;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.BatchGetItemRequest;
import software.amazon.awssdk.services.dynamodb.model.BatchGetItemResponse;
import software.amazon.awssdk.services.dynamodb.model.ConditionalCheckFailedException;
import software.amazon.awssdk.services.dynamodb.model.DeleteItemRequest;
import software.amazon.awssdk.services.dynamodb.model.GetItemRequest;
import software.amazon.awssdk.services.dynamodb.model.GetItemResponse;
import software.amazon.awssdk.services.dynamodb.model.KeysAndAttributes;
import software.amazon.awssdk.services.dynamodb.model.PutItemRequest;
import software.amazon.awssdk.services.dynamodb.model.QueryRequest;
import software.amazon.awssdk.services.dynamodb.model.QueryResponse;
import software.amazon.awssdk.services.dynamodb.model.ReturnValue;
import software.amazon.awssdk.services.dynamodb.model.ReturnValuesOnConditionCheckFailure;
import software.amazon.awssdk.services.dynamodb.model.UpdateItemRequest;

/**
 * Stores items in a DynamoDB table. Thread-safe.
 *
 * <p>The AWS SDK retries only idempotent requests: reads, unconditional puts and unconditional deletes. It never
 * retries updates or conditional writes.
 */
final class DynamoItemStore implements ItemStore {
    private static final ReturnValuesOnConditionCheckFailure RETURN_CURRENT_ITEM =
            ReturnValuesOnConditionCheckFailure.ALL_OLD;

    /** {@link #getAll} gives up after this many replies in a row that have processed no key. */
    private static final int MAX_READS_WITHOUT_PROGRESS = 10;

    /** The pauses before unprocessed keys are read again. */
    private static final Backoff UNPROCESSED_KEYS = new Backoff(Duration.ofMillis(25), Duration.ofMillis(400));

    private static final ItemKey CLOCK = new ItemKey("N", "clock");

    private final DynamoDbClient client;
    private final DynamoDbClient retryingClient;
    private final String table;
    private final AwsRequestSender calls;
    private final RuntimeEnvironment.Sleeper sleeper;
    private final RandomGenerator random;

    DynamoItemStore(
            DynamoDbClient client,
            DynamoDbClient retryingClient,
            String table,
            AwsRequestSender calls,
            RuntimeEnvironment.Sleeper sleeper,
            RandomGenerator random) {
        this.client = client;
        this.retryingClient = retryingClient;
        this.table = table;
        this.calls = calls;
        this.sleeper = sleeper;
        this.random = random;
    }

    @Override
    public Optional<Item> get(ItemKey key) {
        GetItemRequest.Builder request = GetItemRequest.builder()
                .tableName(table)
                .key(DynamoItemConverter.of(key))
                .consistentRead(true);
        GetItemResponse response =
                calls.call(awsCall("GetItem", false), request, () -> retryingClient.getItem(request.build()));
        return response.hasItem() ? Optional.of(DynamoItemConverter.item(response.item())) : Optional.empty();
    }

    @Override
    public Map<ItemKey, Item> getAll(Set<ItemKey> keys) {
        return getAll(keys, true);
    }

    @Override
    public Map<ItemKey, Item> getAllEventuallyConsistent(Set<ItemKey> keys) {
        return getAll(keys, false);
    }

    /**
     * Reads several items with BatchGetItem. After a pause, retries the keys that DynamoDB leaves unprocessed because of throttling or
     * the response size limit.
     */
    private Map<ItemKey, Item> getAll(Set<ItemKey> keys, boolean isConsistent) {
        ItemStore.checkKeys(keys);
        Map<ItemKey, Item> found = new HashMap<>();
        List<Map<String, AttributeValue>> left =
                keys.stream().map(DynamoItemConverter::of).toList();
        int withoutProgress = 0;
        for (int reads = 0; !left.isEmpty(); reads++) {
            if (withoutProgress == MAX_READS_WITHOUT_PROGRESS) {
                throw new StoreUnavailableException(
                        Effect.NONE, Kind.THROTTLED, "table " + table + " did not return " + left.size() + " items");
            }
            if (reads > 0) {
                sleeper.sleep(UNPROCESSED_KEYS.pause(reads, random));
            }
            BatchGetItemResponse response = getBatch(left, isConsistent);
            for (Map<String, AttributeValue> item : response.responses().getOrDefault(table, List.of())) {
                found.put(DynamoItemConverter.key(item), DynamoItemConverter.item(item));
            }
            KeysAndAttributes unprocessed = response.unprocessedKeys().get(table);
            int asked = left.size();
            left = unprocessed == null ? List.of() : unprocessed.keys();
            withoutProgress = left.size() < asked ? 0 : withoutProgress + 1;
        }
        return found;
    }

    /**
     * Returns the current time of DynamoDB. Reads an item, which need not exist, and takes the time from the HTTP
     * header of the response.
     */
    @Override
    public Instant now(Clock processClock) {
        GetItemRequest.Builder request =
                GetItemRequest.builder().tableName(table).key(DynamoItemConverter.of(CLOCK));
        GetItemResponse response =
                calls.call(awsCall("GetItem", false), request, () -> retryingClient.getItem(request.build()));
        return response.sdkHttpResponse()
                .firstMatchingHeader("Date")
                .map(date -> DateTimeFormatter.RFC_1123_DATE_TIME.parse(date, Instant::from))
                .orElseThrow(() -> new StoreUnavailableException(
                        Effect.NONE, "DynamoDB's response for table " + table + " has no Date header"));
    }

    private BatchGetItemResponse getBatch(List<Map<String, AttributeValue>> keys, boolean isConsistent) {
        KeysAndAttributes wanted = KeysAndAttributes.builder()
                .keys(keys)
                .consistentRead(isConsistent)
                .build();
        BatchGetItemRequest.Builder request = BatchGetItemRequest.builder().requestItems(Map.of(table, wanted));
        return calls.call(awsCall("BatchGetItem", false), request, () -> retryingClient.batchGetItem(request.build()));
    }

    @Override
    public Optional<String> tableName() {
        // DynamoDB also takes the ARN of a table, which ends with "/NAME".
        return Optional.of(table.substring(table.lastIndexOf('/') + 1));
    }

    @Override
    public ItemQueryResult query(ItemRangeQuery range) {
        String partition = range.partition();
        if (new ItemKey(partition, range.from()).compareTo(new ItemKey(partition, range.to())) > 0) {
            // DynamoDB rejects a query with an empty range, so return the empty result without asking it
            return new ItemQueryResult(List.of(), Optional.empty());
        }
        QueryRequest.Builder request = QueryRequest.builder()
                .tableName(table)
                .consistentRead(true)
                .keyConditionExpression(DynamoItemConverter.PARTITION + " = :p AND " + DynamoItemConverter.SORT
                        + " BETWEEN :from AND :to")
                .expressionAttributeValues(Map.of(
                        ":p", DynamoItemConverter.of(partition),
                        ":from", DynamoItemConverter.of(range.from()),
                        ":to", DynamoItemConverter.of(range.to())))
                .scanIndexForward(range.direction() == ItemRangeQuery.Direction.ASCENDING)
                .limit(range.limit());
        range.after()
                .ifPresent(sort -> request.exclusiveStartKey(DynamoItemConverter.of(new ItemKey(partition, sort))));
        QueryResponse response =
                calls.call(awsCall("Query", false), request, () -> retryingClient.query(request.build()));
        List<ItemQueryResult.ItemWithKey> entries = response.items().stream()
                .map(found -> new ItemQueryResult.ItemWithKey(
                        DynamoItemConverter.key(found), DynamoItemConverter.item(found)))
                .toList();
        if (!response.hasLastEvaluatedKey()) {
            return new ItemQueryResult(entries, Optional.empty());
        }
        ItemKey last = DynamoItemConverter.key(response.lastEvaluatedKey());
        return new ItemQueryResult(entries, Optional.of(range.continuedAfter(last.sortKey())));
    }

    @Override
    public ConditionalWriteResult<Item> put(ItemKey key, Item item, List<ItemCondition> conditions) {
        ItemSize.check(key, item);
        DynamoExpressions expressions = new DynamoExpressions();
        PutItemRequest.Builder request = PutItemRequest.builder()
                .tableName(table)
                .item(DynamoItemConverter.of(key, item))
                .returnValuesOnConditionCheckFailure(RETURN_CURRENT_ITEM);
        expressions.conditions(conditions).ifPresent(request::conditionExpression);
        expressions.names().ifPresent(request::expressionAttributeNames);
        expressions.values().ifPresent(request::expressionAttributeValues);
        return write("PutItem", request, () -> {
            client(conditions).putItem(request.build());
            return item;
        });
    }

    @Override
    public ConditionalWriteResult<Item> delete(ItemKey key, List<ItemCondition> conditions) {
        DynamoExpressions expressions = new DynamoExpressions();
        DeleteItemRequest.Builder request = DeleteItemRequest.builder()
                .tableName(table)
                .key(DynamoItemConverter.of(key))
                .returnValuesOnConditionCheckFailure(RETURN_CURRENT_ITEM);
        expressions.conditions(conditions).ifPresent(request::conditionExpression);
        expressions.names().ifPresent(request::expressionAttributeNames);
        expressions.values().ifPresent(request::expressionAttributeValues);
        return write("DeleteItem", request, () -> {
            client(conditions).deleteItem(request.build());
            return Item.EMPTY;
        });
    }

    @Override
    public ConditionalWriteResult<Item> update(ItemKey key, ItemUpdate update) {
        DynamoExpressions expressions = new DynamoExpressions();
        UpdateItemRequest.Builder request = UpdateItemRequest.builder()
                .tableName(table)
                .key(DynamoItemConverter.of(key))
                .updateExpression(expressions.actions(update.actions()))
                .returnValues(ReturnValue.ALL_NEW)
                .returnValuesOnConditionCheckFailure(RETURN_CURRENT_ITEM);
        expressions.conditions(update.conditions()).ifPresent(request::conditionExpression);
        expressions.names().ifPresent(request::expressionAttributeNames);
        expressions.values().ifPresent(request::expressionAttributeValues);
        return write(
                "UpdateItem",
                request,
                () -> DynamoItemConverter.item(
                        client.updateItem(request.build()).attributes()));
    }

    /**
     * Returns the DynamoDB client for a put or delete. If the write has conditions, this client does not retry.
     *
     * <p>Suppose that a conditional write is applied, but its response is lost. A retry could then find the condition
     * false, and the caller would believe that nothing was written.
     */
    private DynamoDbClient client(List<ItemCondition> conditions) {
        return conditions.isEmpty() ? retryingClient : client;
    }

    private ConditionalWriteResult<Item> write(String operation, AwsRequest.Builder request, Supplier<Item> send) {
        return calls.call(awsCall(operation, true), request, () -> outcome(send));
    }

    private static ConditionalWriteResult<Item> outcome(Supplier<Item> send) {
        try {
            return new ConditionalWriteResult.Applied<>(send.get());
        } catch (ConditionalCheckFailedException e) {
            if (Optional.ofNullable(e.awsErrorDetails().rawResponse()).isEmpty()) {
                // DynamoDB's error response should contain the stored item, but it was cut off. So we cannot tell
                // whether the item exists.
                throw new StoreUnavailableException(
                        Effect.NONE, "the connection to DynamoDB ended before the current item was received", e);
            }
            Optional<Map<String, AttributeValue>> current =
                    Optional.of(e.item()).filter(item -> !item.isEmpty());
            return new ConditionalWriteResult.ConditionFailed<>(current.map(DynamoItemConverter::item));
        }
    }

    private AwsCall awsCall(String operation, boolean writes) {
        return new AwsCall("dynamodb:" + operation, "table " + table, writes);
    }
}
