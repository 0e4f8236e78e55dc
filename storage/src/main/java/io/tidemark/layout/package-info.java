/**
 * Defines how data is stored. Each kind of item has one class with its key, encoding and decoding.
 *
 * <p>All items are in one DynamoDB table, and all large objects are in one S3 bucket. The key of an item has two parts:
 * partition key and sort key. Numbers in sort keys have 20 digits, so that the keys sort in the order of the numbers.
 * Each item contains its format version in the attribute {@code v}. It is the oldest layout that describes
 * the item ({@link io.tidemark.layout.ItemFormatVersion}). This release rejects items with a version that it does not
 * know.
 *
 * <table>
 * <caption>Items ("same" means the partition key of the row above)</caption>
 * <tr><th>partition key</th><th>sort key</th><th>item</th></tr>
 * <tr><td>{@code T}</td><td>topic name, '.' as '_'</td><td>{@link io.tidemark.layout.TopicItem}</td></tr>
 * <tr><td>{@code N}</td><td>{@code purge#<topic id>}</td><td>{@link io.tidemark.layout.PendingTopicPurge}</td></tr>
 * <tr><td>same</td><td>{@code sweep}</td><td>{@link io.tidemark.layout.OrphanSweepCursor}</td></tr>
 * <tr><td>same</td><td>{@code id}</td><td>{@link io.tidemark.layout.TableIdItem}</td></tr>
 * <tr><td>same</td><td>{@code run}</td><td>{@link io.tidemark.layout.LastMaintenanceRun}</td></tr>
 * <tr><td>same</td><td>{@code pause}</td><td>{@link io.tidemark.layout.MaintenancePause}</td></tr>
 * <tr><td>same</td><td>{@code layout}</td><td>{@link io.tidemark.layout.StoreLayout}</td></tr>
 * <tr><td>same</td><td>{@code sweeping}</td><td>{@link io.tidemark.layout.SweepClaim}</td></tr>
 * <tr><td>same</td><td>{@code producer-ids}</td><td>{@link io.tidemark.layout.ProducerIdBlock}</td></tr>
 * <tr><td>same</td><td>{@code server#<node id>}</td><td>{@link io.tidemark.layout.ServerRegistrationItem}</td></tr>
 * <tr><td>{@code N#<0..15>}</td><td>{@code due#<time>#<topic id>#<partition>}</td>
 * <td>{@link io.tidemark.layout.PartitionMaintenanceTask}</td></tr>
 * <tr><td>same</td><td>{@code due#<time>#x#<transactional id>}</td>
 * <td>{@link io.tidemark.layout.TransactionMaintenanceTask}</td></tr>
 * <tr><td>{@code X#<0..15>}</td><td>transactional id</td><td>{@link io.tidemark.layout.TransactionItem}</td></tr>
 * <tr><td>{@code D#<0..15>}</td><td>{@code <hex>/<ulid>}</td><td>{@link io.tidemark.layout.SmallObjectItem}</td></tr>
 * <tr><td>{@code P#<topic id>#<partition>}</td><td>{@code H}</td><td>{@link io.tidemark.layout.PartitionHead}</td></tr>
 * <tr><td>same</td><td>{@code B#<base offset>}</td><td>{@link io.tidemark.layout.BatchReferencePage}</td></tr>
 * <tr><td>same</td><td>{@code S#<begin offset>}</td><td>{@link io.tidemark.layout.LogSegment}</td></tr>
 * <tr><td>same</td><td>{@code I<version>#<timestamp>}</td><td>{@link io.tidemark.layout.TimeIndexEntry}</td></tr>
 * <tr><td>same</td><td>{@code A#<marker offset>}</td><td>{@link io.tidemark.layout.AbortedTransaction}</td></tr>
 * <tr><td>same</td><td>{@code Y#<producer id>}</td><td>{@link io.tidemark.layout.IdleProducerItem}</td></tr>
 * <tr><td>same</td><td>{@code C}</td><td>{@link io.tidemark.layout.SwapItem}, before layout 5
 * {@link io.tidemark.layout.CompactionCursor}</td></tr>
 * <tr><td>same</td><td>{@code E}</td><td>{@link io.tidemark.layout.ErasureRequests}</td></tr>
 * <tr><td>same</td><td>{@code K}</td><td>{@link io.tidemark.layout.KeyFileList}</td></tr>
 * <tr><td>same</td><td>{@code J}</td><td>{@link io.tidemark.layout.BatchLocationsCursor}</td></tr>
 * <tr><td>same</td><td>{@code V#<subscription>}</td><td>{@link io.tidemark.layout.SubscriptionCursor}</td></tr>
 * <tr><td>same</td><td>{@code Q#<group id>}</td><td>{@link io.tidemark.layout.ShareItem}</td></tr>
 * <tr><td>{@code Q#<topic id>}</td><td>group id</td><td>{@link io.tidemark.layout.QueueBoard}</td></tr>
 * <tr><td>{@code V}</td><td>{@code <topic id>#<subscription>}</td>
 * <td>{@link io.tidemark.layout.Subscription}</td></tr>
 * <tr><td>{@code W}</td><td>{@code <time>#<topic id>#<partition>#<subscription>}</td>
 * <td>a retry timer of releases before 0.11.0, which nothing reads</td></tr>
 * <tr><td>{@code O}</td><td>object key</td><td>{@link io.tidemark.layout.OrphanNotesItem}</td></tr>
 * <tr><td>{@code L}</td><td>table name</td><td>{@link io.tidemark.layout.TableItem}</td></tr>
 * <tr><td>same</td><td>{@code #<topic id>#<hash>}</td><td>{@link io.tidemark.layout.RowRemoval}</td></tr>
 * <tr><td>{@code E}</td><td>{@code <time>#<hash>}</td><td>{@link io.tidemark.layout.ErasureRecord}</td></tr>
 * <tr><td>same</td><td>{@code link#<time>#<topic id>#…}</td><td>{@link io.tidemark.layout.ErasureLink}</td></tr>
 * <tr><td>{@code G}</td><td>group id</td><td>{@link io.tidemark.layout.GroupItem}</td></tr>
 * <tr><td>{@code U}</td><td>{@code user#<name>}</td><td>{@link io.tidemark.layout.UserItem}</td></tr>
 * <tr><td>same</td><td>{@code acl#<hash>}</td><td>{@link io.tidemark.layout.AclItem}</td></tr>
 * <tr><td>same</td><td>{@code version}</td><td>{@link io.tidemark.layout.AccessVersion}</td></tr>
 * <tr><td>same</td><td>{@code quotas}</td><td>{@link io.tidemark.layout.QuotaItem}</td></tr>
 * <tr><td>{@code R}</td><td>{@code subject#<name>}, {@code config}</td>
 * <td>{@link io.tidemark.layout.SubjectItem}</td></tr>
 * <tr><td>{@code RS}</td><td>schema id</td><td>{@link io.tidemark.layout.SchemaItem}</td></tr>
 * <tr><td>{@code RG}</td><td>GUID of a schema</td><td>{@link io.tidemark.layout.SchemaGuidItem}</td></tr>
 * </table>
 *
 * <p>The object {@code data/<hex>/<ulid>} contains the batches of one produce request
 * ({@link io.tidemark.layout.ObjectId}). A {@link io.tidemark.layout.BatchReference} says where one batch, or a run of
 * batches, is in this object. A small object is stored as an item ({@link io.tidemark.layout.SmallObjectItem}).
 *
 * <p>The object {@code segments/<topic id>/<partition>/<ulid>/<base offset>.log} contains many batches of one
 * partition, one after the other ({@link io.tidemark.layout.LogSegment}). If its key ends in {@code .log.zst}, it has
 * them as zstd frames ({@link io.tidemark.layout.Frames}).
 */
@NullMarked
package io.tidemark.layout;

import org.jspecify.annotations.NullMarked;
