/** {@code kontiki kv backup}: continuous backup, made of snapshots and every change after them. */
@org.jspecify.annotations.NullMarked
package kontiki.kvstore.cli.backup;
