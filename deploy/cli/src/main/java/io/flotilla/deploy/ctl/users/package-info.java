/** The commands for users, their rights and their quotas. */
package io.flotilla.deploy.ctl.users;
