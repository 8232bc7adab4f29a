/** The command cis, which checks the running components against the CIS Kubernetes Benchmark. */
@org.jspecify.annotations.NullMarked
package kontiki.node.setup.cli.cis;
