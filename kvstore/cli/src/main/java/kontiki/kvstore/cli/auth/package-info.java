/** Authentication, user and role commands. */
@NullMarked
package kontiki.kvstore.cli.auth;

import org.jspecify.annotations.NullMarked;
