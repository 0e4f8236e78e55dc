package io.tidemark.store.aws;

/**
 * Describes a call to AWS. Error messages contain this description.
 *
 * @param permission the IAM action that the call needs, such as {@code dynamodb:UpdateItem}
 * @param resource the table or bucket, such as {@code table tidemark}
 * @param writes whether the call can change data
 */
record AwsCall(String permission, String resource, boolean writes) {
    @Override
    public String toString() {
        return permission + " on " + resource;
    }
}
