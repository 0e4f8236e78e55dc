package io.tidemark.api.suite;

import org.junit.jupiter.api.Nested;

/** The tests of the API that every host must pass. A host extends this class, and provides an {@link ApiHost}. */
public abstract class ApiSuite {
    @Nested
    class Admin extends AdminHandlerTest {}

    @Nested
    class BinaryProduce extends BinaryProduceTest {}

    @Nested
    class ConditionalWrites extends ConditionalWriteRoutesTest {}

    @Nested
    class Confirmations extends ConfirmationTest {}

    @Nested
    class FirstPage extends FirstPageTest {}

    @Nested
    class Fetch extends FetchHandlerTest {}

    @Nested
    class FetchStart extends FetchStartTest {}

    @Nested
    class FindRecords extends FindRecordsTest {}

    @Nested
    class LogSearch extends LogSearchTest {}

    @Nested
    class ReleasedTokens extends ReleasedTokensTest {}

    @Nested
    class Stats extends StatsTest {}

    @Nested
    class KeyIndexRoutes extends KeyIndexRoutesTest {}

    @Nested
    class FollowRecords extends FollowRecordsTest {}

    @Nested
    class GroupConfigs extends GroupConfigRoutesTest {}

    @Nested
    class HttpApi extends HttpApiTest {}

    @Nested
    class Queues extends QueueRoutesTest {}

    @Nested
    class QueueFunctions extends QueueFunctionRoutesTest {}

    @Nested
    class Deliveries extends DeliveryRoutesTest {}

    @Nested
    class Erasures extends ErasureRoutesTest {}

    @Nested
    class IdempotencyKeyHeader extends IdempotencyKeyHeaderTest {}

    @Nested
    class OffsetLookup extends OffsetLookupHandlerTest {}

    @Nested
    class Produce extends ProduceHandlerTest {}

    @Nested
    class ReadCost extends HttpReadCostTest {}

    @Nested
    class Registry extends RegistryRoutesTest {}

    @Nested
    class SchemaRecords extends SchemaRecordsTest {}

    @Nested
    class Splits extends SplitRoutesTest {}

    @Nested
    class StoreFailureReply extends StoreFailureReplyTest {}

    @Nested
    class SubscriptionRoutes extends SubscriptionRoutesTest {}

    @Nested
    class Tables extends TableRoutesTest {}

    @Nested
    class TimeRanges extends TimeRangeRoutesTest {}

    @Nested
    class TypedFilters extends TypedFiltersTest {}

    @Nested
    class TypedInput extends TypedInputTest {}

    @Nested
    class Transactions extends TransactionsHandlerTest {}

    @Nested
    class Values extends ValueRouteTest {}

    @Nested
    class JsonLines extends JsonLinesTest {}

    @Nested
    class OtlpLogs extends OtlpLogsTest {}

    @Nested
    class Awkward extends AwkwardRecordsTest {}
}
