/** A JUnit Jupiter extension that runs the store in the test's JVM. */
@NullMarked
package kontiki.kvstore.junit;

import org.jspecify.annotations.NullMarked;
