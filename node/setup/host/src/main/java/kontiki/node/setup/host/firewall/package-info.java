/** Host firewalls: the rules that Kontiki adds, and the commands that it leaves to the user. */
@org.jspecify.annotations.NullMarked
package kontiki.node.setup.host.firewall;
