const PATHS = {
  power: "M8 2v6M4.6 4.2a5 5 0 1 0 6.8 0",
  cut: "M6 10 3.8 12.2M10 6l2.2-2.2M5.5 5.5 2.5 5M5.5 5.5 5 2.5M10.5 10.5l3 .5M10.5 10.5l.5 3",
  link:
    "M6.5 9.5l3-3M7 4.8l1.6-1.6a2.9 2.9 0 0 1 4.2 4.2L11.2 9" +
    "M9 11.2l-1.6 1.6a2.9 2.9 0 0 1-4.2-4.2L4.8 7",
  theme: "M8 2a6 6 0 1 0 0 12a6 6 0 1 0 0-12v12M10 3v10M12 4.500v7",
  share: "M8 10V2M5 4.500l3-3 3 3M4 7.500H2.500v7h11v-7H12",
  play: "M5 3l8 5-8 5z",
  pause: "M5.500 3v10M10.500 3v10",
  back: "M10 3 5 8l5 5",
  next: "M6 3l5 5-5 5",
} as const;

export function Icon({ name }: { name: keyof typeof PATHS }) {
  return (
    <svg class={`icon ${name}`} viewBox="0 0 16 16" width="16" height="16" aria-hidden="true">
      <path d={PATHS[name]} />
    </svg>
  );
}
