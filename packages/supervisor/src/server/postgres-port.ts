/** Of an installed server's database. Not 5432, where the distribution's own cluster listens. */
export const POSTGRES_PORT = 7432;
