/** {@code kontiki kv top}: a live overview of all members, based on their status and metrics. */
@org.jspecify.annotations.NullMarked
package kontiki.kvstore.cli.top;
