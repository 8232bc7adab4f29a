/** A JUnit Jupiter extension that runs a Kubernetes control plane in the test's JVM. */
@NullMarked
package kontiki.orchestrator.junit;

import org.jspecify.annotations.NullMarked;
