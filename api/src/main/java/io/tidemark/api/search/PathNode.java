package io.tidemark.api.search;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The paths that a query needs, as a tree with one node for each name between two dots. Immutable once it is built. */
final class PathNode {
    /** Stands for a field and for all fields in it, at any depth. */
    static final PathNode EVERYTHING = new PathNode(/* isWanted= */ true);

    private final Map<String, PathNode> children = new HashMap<>();
    private boolean isWanted;
    private boolean hasGrandchildren;

    private PathNode(boolean isWanted) {
        this.isWanted = isWanted;
    }

    /** @param paths such as {@code key} and {@code value.user.id} */
    static PathNode of(Collection<String> paths) {
        PathNode root = new PathNode(/* isWanted= */ false);
        for (String path : paths) {
            Condition.meaningsOf(path).forEach(root::add);
        }
        return root;
    }

    private void add(String path) {
        String[] names = path.split("\\.", -1);
        PathNode node = this;
        for (int i = 0; i < names.length; i++) {
            node.hasGrandchildren |= i < names.length - 1;
            node = node.children.computeIfAbsent(names[i], _ -> new PathNode(/* isWanted= */ false));
        }
        node.isWanted = true;
    }

    /** Returns the node of a field, or null if no path leads through it. A name with dots passes several nodes. */
    @Nullable
    PathNode child(String name) {
        if (this == EVERYTHING) {
            return this;
        }
        PathNode child = children.get(name);
        if (child != null || !hasGrandchildren || name.indexOf('.') < 0) {
            return child;
        }
        PathNode node = this;
        int from = 0;
        while (node != null && from <= name.length()) {
            int dot = name.indexOf('.', from);
            int end = dot < 0 ? name.length() : dot;
            node = node.children.get(name.substring(from, end));
            from = end + 1;
        }
        return node;
    }

    Set<String> childNames() {
        return children.keySet();
    }

    boolean hasChildren() {
        return this == EVERYTHING || !children.isEmpty();
    }

    /** Returns whether a path ends here. */
    boolean isWanted() {
        return isWanted;
    }
}
