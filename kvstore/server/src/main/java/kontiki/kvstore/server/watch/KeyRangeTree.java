package kontiki.kvstore.server.watch;

import com.google.protobuf.ByteString;
import java.util.function.Consumer;
import kontiki.kvstore.api.KeyRange;
import org.jspecify.annotations.Nullable;

/**
 * Finds the ranges that contain a key, in logarithmic time for each. An AVL tree ordered by range
 * start, in which each node knows the largest range end below it. Not thread-safe.
 */
final class KeyRangeTree<V> {
  private @Nullable Node<V> root;

  private static final class Node<V> {
    private final KeyRange range;
    private final V value;
    private @Nullable Node<V> left;
    private @Nullable Node<V> right;
    private int height = 1;
    private KeyRange lastEnding;

    Node(KeyRange range, V value) {
      this.range = range;
      this.value = value;
      this.lastEnding = range;
    }
  }

  /** Adds a range that has an end, and is not in the tree yet. */
  void add(KeyRange range, V value) {
    root = add(root, new Node<>(range, value));
  }

  void remove(KeyRange range) {
    root = remove(root, range);
  }

  void forEachContaining(ByteString key, Consumer<V> action) {
    visit(root, key, action);
  }

  private static <V> void visit(@Nullable Node<V> node, ByteString key, Consumer<V> action) {
    if (node == null || !endsAfter(node.lastEnding, key)) {
      return;
    }
    visit(node.left, key, action);
    if (KeyRange.compare(node.range.key(), key) <= 0) {
      if (endsAfter(node.range, key)) {
        action.accept(node.value);
      }
      visit(node.right, key, action);
    }
  }

  private static <V> Node<V> add(@Nullable Node<V> node, Node<V> added) {
    if (node == null) {
      return added;
    }
    if (compare(added.range, node.range) < 0) {
      node.left = add(node.left, added);
    } else {
      node.right = add(node.right, added);
    }
    return balance(node);
  }

  private static <V> @Nullable Node<V> remove(@Nullable Node<V> node, KeyRange range) {
    if (node == null) {
      return null;
    }
    int order = compare(range, node.range);
    if (order < 0) {
      node.left = remove(node.left, range);
    } else if (order > 0) {
      node.right = remove(node.right, range);
    } else if (node.right == null) {
      return node.left;
    } else {
      Node<V> next = node.right;
      while (next.left != null) {
        next = next.left;
      }
      next.right = remove(node.right, next.range);
      next.left = node.left;
      return balance(next);
    }
    return balance(node);
  }

  private static <V> Node<V> balance(Node<V> node) {
    Node<V> left = node.left;
    Node<V> right = node.right;
    if (left != null && height(left) > height(right) + 1) {
      boolean inner = height(left.right) > height(left.left);
      return raiseLeft(node, inner && left.right != null ? raiseRight(left, left.right) : left);
    }
    if (right != null && height(right) > height(left) + 1) {
      boolean inner = height(right.left) > height(right.right);
      return raiseRight(node, inner && right.left != null ? raiseLeft(right, right.left) : right);
    }
    return update(node);
  }

  private static <V> Node<V> raiseLeft(Node<V> node, Node<V> left) {
    node.left = left.right;
    left.right = update(node);
    return update(left);
  }

  private static <V> Node<V> raiseRight(Node<V> node, Node<V> right) {
    node.right = right.left;
    right.left = update(node);
    return update(right);
  }

  private static <V> Node<V> update(Node<V> node) {
    node.height = 1 + Math.max(height(node.left), height(node.right));
    node.lastEnding = endingLater(endingLater(node.range, node.left), node.right);
    return node;
  }

  private static KeyRange endingLater(KeyRange range, @Nullable Node<?> node) {
    return node != null && !range.isUnbounded() && endsAfter(node.lastEnding, range.end())
        ? node.lastEnding
        : range;
  }

  private static int height(@Nullable Node<?> node) {
    return node == null ? 0 : node.height;
  }

  private static boolean endsAfter(KeyRange range, ByteString key) {
    return KeyRange.compare(key, range.end()) < 0 || range.isUnbounded();
  }

  private static int compare(KeyRange a, KeyRange b) {
    int order = KeyRange.compare(a.key(), b.key());
    return order != 0 ? order : KeyRange.compare(a.end(), b.end());
  }
}
