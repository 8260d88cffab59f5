// For its test.
export class Admission {
  constructor(fewest: number);
  enter(start: () => void): () => void;
  adapt(idleCores: number): void;
}
