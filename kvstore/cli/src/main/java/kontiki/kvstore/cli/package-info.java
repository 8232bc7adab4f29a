/** The {@code kontiki kv} client, with etcdctl's commands, output formats and exit codes. */
@org.jspecify.annotations.NullMarked
package kontiki.kvstore.cli;
