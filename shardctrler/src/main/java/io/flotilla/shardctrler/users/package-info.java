/**
 * Users and their rights, from the controller's log to the check of a call.
 *
 * <ul>
 *   <li>State: {@code UserRules} turns one {@code UserTable} into the next, and {@code
 *       RemovedNames} keeps old certificates out.
 *   <li>Distribution: {@code UserSync} polls the controller's leader and keeps a node's {@code
 *       LocalUsers} current. Without the controller, a {@code UserQuorumRound} asks the {@code
 *       UserQuorum}.
 *   <li>Checks: {@code Authenticator} turns credentials into a {@code Login}. {@code
 *       PasswordChecks} slows wrong passwords, and {@code RequestRates} limits requests.
 *   <li>Quotas: {@code UserQuotaRules} says what one covers. Each node's {@code LocalQuotas}
 *       reports what the users take, and holds them to the sums of the controller's {@code
 *       QuotaLedger}.
 * </ul>
 */
package io.flotilla.shardctrler.users;
