/** The people who sign in. Tables refer to one by `account.id`; files and commands by email address. */
export { findAccount, selectAccounts, type Account } from './accounts-table.ts';
