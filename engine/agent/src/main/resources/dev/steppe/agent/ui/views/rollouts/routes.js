export const routes = [];
export const styles = [];
